package io.vaultdr.infra.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.vaultdr.aws.S3FlagBucket;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.MadeCluster;
import io.vaultdr.infra.config.Config.Servers;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.model.Cidr;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.runtime.VaultSettings.Tag;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a node of a made cluster, which its boot script reads. They are JSON in an SSM parameter, which the
 * instance's tag {@link Names#NODE_TAG} names, and hold no secret.
 *
 * @param unit the systemd unit of the server
 * @param serverName the name in the servers' certificates
 * @param apiPort the port for clients and functions
 * @param clusterPort the port between nodes
 * @param auditFile the file of the audit device, the same on every node: a restored server fails if it can't open it
 * @param pluginDirectory the directory of plugins other than the seal's; empty: there are none
 * @param tlsSecret holds {@code {"certificate":…,"private_key":…,"ca":…}}, PEM each
 * @param quarantine the objects whose existence forbids the server to run
 * @param selfFence whether the server stops when these objects couldn't be checked for two thirds of the window
 * @param readTimeoutSeconds how long a request may take to arrive: a restore sends the whole snapshot
 * @param licenceSecret holds Vault Enterprise's licence
 * @param pages the topic of the node's own region
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
record NodeSettings(String vault, String side, String region, Edition edition, String unit, String serverName,
        int apiPort, int clusterPort, String dataDirectory, String auditFile, Optional<String> pluginDirectory,
        String tlsSecret, Seal seal, Join join, List<Mark> quarantine, boolean selfFence, long readTimeoutSeconds,
        Optional<String> licenceSecret, String pages, Optional<ActiveActive> activeActive) {

    static final int CLUSTER_PORT = 8201;

    /** Where a node of an active-active cluster answers the load balancer's health check. */
    static final int HEALTH_PORT = 8204;

    /** The survivor of a recovery takes another port for Raft, up to this one. */
    static final int LAST_CLUSTER_PORT = 8219;

    /**
     * What {@code vault_dr_member.py} needs.
     *
     * @param marks the SSM parameter in each region that names removed nodes
     * @param adopt the address of an existing cluster to join
     */
    record ActiveActive(List<Region> regions, String marks, int healthPort, long staleReadSeconds,
            Optional<URI> adopt) {}

    /** A region of the cluster, with the address of its load balancer. */
    record Region(String region, URI address, List<String> subnets) {
        static Region of(Cluster cluster) {
            return new Region(cluster.region(), cluster.address(),
                    cluster.made().orElseThrow().subnets().values().stream().map(Cidr::toString).toList());
        }
    }

    /** The slowest upload of a snapshot that doesn't time out, in bytes a second. */
    private static final long SLOWEST = 10L << 20;

    private static final long SHORTEST_SECONDS = 300;

    /**
     * The seal, which is always of the type {@code awskms}.
     *
     * @param key the key's alias or ARN
     * @param plugin the program that calls KMS, if the server needs one
     */
    record Seal(String type, String region, String key, Optional<Plugin> plugin) {}

    record Plugin(String path, String sha256) {}

    /** The directory of plugins on an image. */
    static final String PLUGINS = "/opt/vault-dr/plugins";

    /** The file of the seal's plugin there. */
    static final String SEAL_PLUGIN = "seal";

    /** The tag by which a node finds the others' instances. */
    record Join(String tagKey, String tagValue) {}

    /** An object that marks the node's side as quarantined. */
    record Mark(String region, String bucket, String key) {}

    static NodeSettings of(Vault vault, Side side) {
        Names names = vault.names();
        Cluster cluster = vault.cluster(side);
        MadeCluster made = cluster.made().orElseThrow();
        Servers servers = vault.servers().orElseThrow();
        Tag tag = Names.instances(vault.id(), side);
        // Fence puts the marks beside the traffic flags. Only home can be quarantined.
        List<Mark> marks = side == Side.DR
                ? List.of()
                : VaultSettingsMaker.flagBuckets(vault)
                        .map(flag -> new Mark(flag.region(), flag.bucket(), S3FlagBucket.MARK_KEY))
                        .toList();
        return new NodeSettings(vault.id().value(), side.toString(), cluster.region(), vault.edition(),
                vault.service().unit(), cluster.serverName().orElseThrow(), cluster.address().getPort(), CLUSTER_PORT,
                vault.service().dataDirectory(), vault.auditFile(),
                made.server().plugins().isEmpty() ? Optional.empty() : Optional.of(PLUGINS), made.tls(),
                new Seal("awskms", cluster.region(), sealKey(names, servers, cluster.region()),
                        made.server()
                                .sealPlugin()
                                .map(plugin -> new Plugin(PLUGINS + "/" + SEAL_PLUGIN, plugin.sha256()))),
                new Join(tag.key(), tag.value()), marks, servers.selfFence() && !marks.isEmpty(),
                Math.max(SHORTEST_SECONDS, vault.snapshots().largest() / SLOWEST), servers.licence(),
                names.pagesArn(cluster.region()),
                vault.activeActive()
                        .map(it -> new ActiveActive(vault.whole(cluster).stream().map(Region::of).toList(),
                                names.marks(), HEALTH_PORT, it.staleReads().toSeconds(),
                                it.adopt().flatMap(Config.Adopted::address))));
    }

    /** The settings of a drill's own nodes: those of the DR side, except for the nodes that they join. */
    static NodeSettings ofDrill(Vault vault) {
        NodeSettings dr = of(vault, Side.DR);
        Tag tag = Names.drillInstances(vault.id());
        return new NodeSettings(dr.vault, dr.side, dr.region, dr.edition, dr.unit, dr.serverName, dr.apiPort,
                dr.clusterPort, dr.dataDirectory, dr.auditFile, dr.pluginDirectory, dr.tlsSecret, dr.seal,
                new Join(tag.key(), tag.value()), List.of(), false, dr.readTimeoutSeconds, dr.licenceSecret, dr.pages,
                Optional.empty());
    }

    /** The seal key of a region: its alias, or the ARN of the configured key's replica. */
    private static String sealKey(Names names, Servers servers, String region) {
        return servers.sealKey()
                .map(arn -> arn.replaceFirst(":kms:[a-z0-9-]+:", ":kms:" + region + ":"))
                .orElseGet(names::sealKeyAlias);
    }
}
