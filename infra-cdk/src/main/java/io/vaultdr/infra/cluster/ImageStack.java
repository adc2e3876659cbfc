package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Artifact;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.MadeCluster;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Server;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.construct.Buckets;
import io.vaultdr.infra.construct.Networks;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.VaultStack;

import software.amazon.awscdk.services.ec2.IVpc;
import software.amazon.awscdk.services.events.EventPattern;
import software.amazon.awscdk.services.events.Match;
import software.amazon.awscdk.services.s3.BucketEncryption;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The image of a vault's nodes, for all their regions. It is built in the DR or second region if there is one. Both
 * sides share an image unless they run different servers, as during an upgrade.
 *
 * <p>
 * The programs come from the Backup stack's bucket for servers if this region has one, else from a bucket of this
 * stack.
 */
final class ImageStack extends VaultStack {
    private final PagingTopic pages = importPages();

    ImageStack(Synthesis synthesis, Vault vault) {
        super(synthesis, vault, "image", builder(vault).region(),
                "The image that " + vault.id() + "'s nodes start from");
        String programs = programs();
        // The image for this region comes first. It serves both regions if they run the same server.
        Map<Server, List<String>> images = new LinkedHashMap<>();
        made().sorted((a, b) -> Boolean.compare(b.region().equals(region), a.region().equals(region)))
                .forEach(cluster -> images
                        .computeIfAbsent(cluster.made().orElseThrow().server(), server -> new ArrayList<>())
                        .add(cluster.region()));
        Networks networks = new Networks(this);
        images.forEach((server, regions) -> image(regions.contains(region) ? "" : "-" + regions.getFirst(),
                content(server), programs, regions, networks));
    }

    /** The cluster in whose region and network the image is built. */
    private static Cluster builder(Vault vault) {
        return vault.dr().or(() -> vault.activeActive().map(Config.ActiveActive::second)).orElse(vault.home());
    }

    private Stream<Cluster> made() {
        return vault.madeSides().stream().map(vault::cluster);
    }

    /** The bucket of programs that are configured without one. */
    private String programs() {
        if (vault.copyAccount().isEmpty() && vault.proofRegion().equals(region)) {
            return names.servers(region);
        }
        String own = names.of("image-" + names.account() + "-" + region);
        if (made().map(cluster -> cluster.made().orElseThrow())
                .map(MadeCluster::server)
                .flatMap(Server::programs)
                .anyMatch(artifact -> artifact.bucket().isEmpty())) {
            // Public programs, which are checked by their hash, need no key.
            Buckets.build(Buckets.builder(this, "Programs", own).encryption(BucketEncryption.S3_MANAGED));
        }
        return own;
    }

    private ImageContent content(Server server) {
        Map<String, Artifact> plugins = new TreeMap<>(server.plugins());
        server.sealPlugin().ifPresent(plugin -> plugins.put(NodeSettings.SEAL_PLUGIN, plugin));
        return new ImageContent(vault.edition(), vault.service().unit(), vault.service().dataDirectory(),
                vault.auditFile(), server.version().toString(), server.binary(), NodeSettings.PLUGINS, plugins);
    }

    private void image(String suffix, ImageContent content, String programs, List<String> regions, Networks networks) {
        Network network = builder(vault).network();
        IVpc vpc = networks.vpc(network);
        new NodeImage(this, "Image" + suffix,
                new NodeImage.Props(names, names.of("image" + suffix), region, regions, programs, content, vpc,
                        network.subnets().isEmpty()
                                ? vpc.getPrivateSubnets().getFirst().getSubnetId()
                                : network.subnets().getFirst()));
        if (vault.backupRegions().contains(region)) {
            pages.onEvent(this, "Failed" + suffix, names.of("image-failed" + suffix),
                    failed(names.of("image" + suffix)),
                    "An image of " + vault.id() + "'s nodes could not be built: new nodes start from the last one.", "",
                    "image-failed");
        }
    }

    private EventPattern failed(String recipe) {
        return EventPattern.builder()
                .source(List.of("aws.imagebuilder"))
                .detailType(List.of("EC2 Image Builder Image State Change"))
                // Version and build follow.
                .resources(Match.prefix(names.arn("imagebuilder", region, "image/" + recipe) + "/"))
                .detail(new TreeMap<>(Map.of("state", Map.of("status", List.of("FAILED", "CANCELLED")))))
                .build();
    }
}
