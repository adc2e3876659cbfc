package io.vaultdr.infra.check;

import io.vaultdr.infra.cluster.MadeClusters;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Destination;
import io.vaultdr.infra.config.Config.Egress;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.FunctionSpec.Service;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.model.Cidr;
import io.vaultdr.model.Side;

import java.net.URI;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The connections that have to be open: from functions in a VPC, which {@link FunctionSpec} describes, and from the
 * nodes of made clusters. Functions outside any VPC reach AWS by themselves, and nothing else.
 *
 * @see <a href=
 * "https://docs.aws.amazon.com/vpc/latest/privatelink/aws-services-cross-region-privatelink-support.html">Services that
 * an endpoint of another region reaches</a>
 */
public final class NetworkPaths {
    private final Config config;
    private final Set<NetworkPath> paths = new LinkedHashSet<>();

    /**
     * A connection.
     *
     * @param function the name of the function, or of the nodes' group
     * @param to a host or an address range
     * @param way what opens it
     */
    public record NetworkPath(String function, String region, String vpc, String to, int port, String way) {}

    private record Source(String function, String region, String vpc) {}

    private NetworkPaths(Config config) {
        this.config = config;
    }

    /** All connections of a configuration, by function. */
    public static List<NetworkPath> of(Config config) {
        NetworkPaths all = new NetworkPaths(config);
        config.vaults().forEach(all::vault);
        return List.copyOf(all.paths);
    }

    private void vault(Vault vault) {
        Functions.all(config, vault).stream().filter(FunctionSpec::inVpc).forEach(this::function);
        Stream.concat(Stream.of(vault.home()), vault.dr().filter(_ -> vault.probed()).stream())
                .filter(cluster -> cluster.awsLogin().isPresent())
                // A server that is logged in to by AWS roles asks STS about them.
                .forEach(cluster -> add(
                        new Source("the servers of " + vault.id(), cluster.region(), cluster.network().vpc()),
                        "sts." + cluster.region() + ".amazonaws.com", 443,
                        "a NAT gateway, or an interface endpoint for sts"));
        vault.clusterRegions().forEach(region -> vault.madeIn(region).ifPresent(side -> nodes(vault, side)));
    }

    private void function(FunctionSpec function) {
        Source source = new Source(function.name(), function.region(),
                function.network().map(Network::vpc).orElse("its own, isolated"));
        if (!function.isIsolated()) {
            function.servers().forEach(cluster -> servers(source, cluster));
            function.services().forEach(service -> service(source, service));
            return;
        }
        for (Service service : function.services()) {
            add(source, host(service), 443,
                    function.network().isEmpty() ? "an endpoint that the stack makes"
                            : service.name().equals("s3") ? "a gateway endpoint, which is free"
                            : "an interface endpoint for " + service.name());
        }
    }

    private void nodes(Vault vault, Side side) {
        Cluster cluster = vault.cluster(side);
        Source source = new Source(Names.group(config.prefix(), vault.id(), side) + " (nodes)", cluster.region(),
                cluster.network().vpc());
        MadeClusters.services(vault.inAccount(Config.ANY_ACCOUNT), side).forEach(service -> service(source, service));
        for (Cidr range : vault.peerRanges(cluster)) {
            add(source, range.toString(), cluster.address().getPort(), "and ports " + MadeClusters.RAFT_PORTS
                    + " for Raft: peering or a transit gateway, not through the third region");
        }
        for (Destination to : cluster.made().orElseThrow().reaches()) {
            add(source, to.range().toString(), to.port(), "as cluster.reaches says");
        }
    }

    private void servers(Source source, Cluster cluster) {
        Set<URI> all = new TreeSet<>(cluster.nodes());
        all.add(cluster.address());
        String vpc = cluster.network().vpc();
        String letIn = cluster.made().isPresent()
                ? "the functions' address range in cluster.functions of " + cluster.region()
                : vpc.equals(source.vpc()) ? "a rule in the servers' security group for the function's"
                : "a rule in the servers' security group for the function's addresses";
        String way = vpc.equals(source.vpc())
                ? letIn
                : "peering or a transit gateway to " + vpc + " in " + cluster.region() + ", and " + letIn;
        for (URI server : all) {
            add(source, server.getHost(), server.getPort(), way);
        }
        // A standby answers with its leader's own address.
        cluster.made()
                .ifPresent(made -> made.subnets()
                        .values()
                        .forEach(range -> add(source, range.toString(), cluster.address().getPort(), way)));
    }

    private void service(Source source, Service service) {
        boolean nat = config.egress() == Egress.NAT;
        String name = service.name();
        String way;
        if (service.region().equals(source.region())) {
            way = name.equals("s3") || name.equals("dynamodb")
                    ? "a gateway endpoint, which is free" + (nat ? ", or the NAT" : "")
                    : nat ? "the NAT"
                    : "an interface endpoint for " + name;
        } else if (nat) {
            way = "the NAT";
        } else if (name.equals("s3")) {
            way = "an interface endpoint for S3 of " + service.region() + " (cross-region)";
        } else {
            way = "no endpoint reaches " + name + " of another region: a NAT, or peering to a VPC in "
                    + service.region() + " with an interface endpoint";
        }
        add(source, host(service), 443, way);
    }

    private static String host(Service service) {
        return service.name() + "." + service.region() + ".amazonaws.com";
    }

    private void add(Source source, String to, int port, String way) {
        paths.add(new NetworkPath(source.function(), source.region(), source.vpc(), to, port, way));
    }
}
