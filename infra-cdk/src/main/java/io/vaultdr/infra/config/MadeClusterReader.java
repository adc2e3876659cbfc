package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.Artifact;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Destination;
import io.vaultdr.infra.config.Config.MadeCluster;
import io.vaultdr.infra.config.Config.Server;
import io.vaultdr.infra.config.Config.Servers;
import io.vaultdr.infra.config.Config.Traffic;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Cidr;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings.Edition;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads clusters that the CDK app makes, and refuses what can't work. */
final class MadeClusterReader {
    /** Keys of a side whose cluster exists already. */
    private static final List<String> OF_EXISTING = List.of("nodes", "instances", "autoScalingGroup", "voters");

    /** The port of nodes and of the load balancer. */
    private static final int API_PORT = 8200;

    /** AWS keeps five addresses of each subnet, and the load balancer needs one. */
    private static final int TAKEN = 6;

    /** From this version on, OpenBao needs a plugin to unseal by KMS. */
    private static final Version PLUGIN_SINCE = new Version("2.7.0");

    private MadeClusterReader() {}

    /** What both sides have in common: the vault's key {@code cluster}. */
    record Shared(Servers servers, Optional<Server> server) {}

    static Shared shared(Section section) {
        long volume = section.optional("volume", ValueFormat.size(8L << 30, 16_384L << 30, 50L << 30))
                .orElse(50L << 30);
        return new Shared(
                new Servers(nodes(section),
                        section.optional("instanceType", ValueFormat.INSTANCE_TYPE).orElse("m7g.large"),
                        Math.toIntExact(Math.ceilDiv(volume, 1L << 30)),
                        section.optional("seal", MadeClusterReader::seal).flatMap(key -> key),
                        section.optional("awsLogin", it -> ClusterReader.awsLogin(it, ValueFormat.HOST)),
                        section.optional("licence", ValueFormat.SECRET_NAME),
                        section.optional("selfFence", ValueFormat.YES_OR_NO).orElse(false),
                        section.optional("capacityReservation", ValueFormat.YES_OR_NO).orElse(false),
                        section.optional("protect", ValueFormat.YES_OR_NO).orElse(false)),
                section.optional("server", MadeClusterReader::server));
    }

    private static int nodes(Section section) {
        int nodes = section.optional("nodes", ValueFormat.number(1, 9)).orElse(5);
        if (nodes % 2 == 0) {
            section.mistake("nodes", "'" + nodes + "'", "3, 5 or 7: a quorum of " + nodes + " is " + (nodes / 2 + 1)
                    + ", so the last node costs money and latency and no more of them may fail than of " + (nodes - 1));
        } else if (nodes < 3 || nodes > 7) {
            section.mistake("nodes", "'" + nodes + "'",
                    "3, 5 or 7: " + (nodes < 3
                            ? "a single node has no quorum to lose"
                            : "each more voter has to write every entry, too"));
        }
        return nodes;
    }

    private static Optional<String> seal(Section section) {
        Optional<String> key = section.optional("kms", ValueFormat.KMS_KEY);
        section.needs("kms", "the ARN of a multi-Region KMS key, or no 'seal' at all");
        return key;
    }

    private static Server server(Section section) {
        return new Server(section.required("version", ValueFormat.VERSION), ProveReader.artifact(section),
                section.optional("sealPlugin", ProveReader::artifact), ProveReader.plugins(section));
    }

    /** Reads the key {@code cluster} of a side; {@code vault} is the section of its vault. */
    static Optional<MadeCluster> read(Section vault, Section side, Optional<Shared> shared) {
        Optional<MadeCluster> made = side.optional("cluster", section -> read(section, shared));
        if (made.isEmpty()) {
            return made;
        }
        for (String key : OF_EXISTING) {
            side.mistakeIf(side.has(key), key, "'" + key + "' beside 'cluster'", "not both: the stack makes it");
        }
        vault.needs("cluster",
                "{ server: { version, key, sha256 } } at least: what " + side.at("cluster") + " is made of");
        return made;
    }

    private static MadeCluster read(Section section, Optional<Shared> shared) {
        Map<String, Cidr> subnets = subnets(section);
        Optional<Server> server = section.optional("server", MadeClusterReader::server)
                .or(() -> shared.flatMap(Shared::server));
        if (server.isEmpty() && shared.isPresent()) {
            section.missing("server", "{ version, key, sha256 } here, or under the vault's 'cluster' for both sides");
        }
        List<Cidr> clients = section.list("clients", ValueFormat.CIDR);
        if (clients.isEmpty()) {
            section.missing("clients", "the address ranges of those who may connect");
        }
        List<Cidr> functions = section.list("functions", ValueFormat.CIDR);
        List<Destination> reaches = section.list("reaches", ValueFormat.DESTINATION);
        few(section, "clients", "with those of 'functions'", Stream.concat(clients.stream(), functions.stream()));
        few(section, "reaches", "with their ports", reaches.stream());
        return new MadeCluster(section.required("zone", ValueFormat.ZONE), subnets,
                routeTables(section, subnets.keySet()), clients, functions.isEmpty() ? clients : functions, reaches,
                section.required("tls", ValueFormat.SECRET_NAME),
                server.orElseGet(() -> new Server(ValueFormat.VERSION.placeholder(),
                        new Artifact(Optional.empty(), "", ""), Optional.empty(), Map.of())));
    }

    /**
     * Reads the key {@code cluster} of another region of the same cluster: its own subnets, and everything else as at
     * home.
     */
    static MadeCluster like(MadeCluster home, Section section) {
        Map<String, Cidr> subnets = subnets(section);
        return new MadeCluster(home.zone(), subnets, routeTables(section, subnets.keySet()), home.clients(),
                home.functions(), home.reaches(), home.tls(), home.server());
    }

    private static Map<String, Cidr> subnets(Section section) {
        return section.required("subnets", "zone: address range, three at least",
                zones -> new TreeMap<>(zones.all(ValueFormat.CIDR)));
    }

    /** Limits the rules of a security group: it holds sixty each way, and a few are the stack's. */
    private static void few(Section section, String key, String what, Stream<?> ranges) {
        long count = ranges.distinct().count();
        section.mistakeIf(count > 50, key, count + " address ranges " + what,
                "50 at the most, since a security group holds no more: name wider ones");
    }

    /** Route tables by zone; the configuration may name one for all zones. */
    private static Map<String, String> routeTables(Section section, Set<String> zones) {
        if (section.isMapping("routeTable")) {
            return section.required("routeTable", "zone: route table", each -> {
                Map<String, String> tables = new TreeMap<>();
                zones.forEach(zone -> tables.put(zone, each.required(zone, ValueFormat.ROUTE_TABLE)));
                return tables;
            });
        }
        String one = section.required("routeTable", ValueFormat.ROUTE_TABLE);
        return zones.stream().collect(Collectors.toMap(zone -> zone, _ -> one, (a, _) -> a, TreeMap::new));
    }

    /** Checks the made clusters of a vault against the rest of it. */
    static void check(Vault vault, Section section) {
        Optional<Servers> servers = vault.servers();
        if (servers.isEmpty()) {
            return;
        }
        List<Side> sides = vault.madeSides();
        if (sides.isEmpty()) {
            section.mistake("cluster", "a cluster to make on neither side",
                    "home.cluster or dr.cluster, { zone, subnets, routeTable, clients, tls }");
            return;
        }
        for (Side side : sides) {
            side(vault, side, servers.get(), section);
        }
        section.mistakeIf(!sides.contains(Side.HOME) && servers.get().sealKey().isEmpty(), "cluster",
                "no seal, and a home that exists already",
                "seal: { kms: ARN }, the key that home seals with: no other one opens its snapshots");
        seal(vault, servers.get(), section);
        edition(vault, servers.get(), section);
        for (int i = 1; i < sides.size(); i++) {
            for (Side earlier : sides.subList(0, i)) {
                bothSides(vault, earlier, sides.get(i), section);
            }
        }
        section.mistakeIf(
                servers.get().selfFence() && vault.activeActive().isEmpty()
                        && vault.traffic().filter(it -> it.flag() == Traffic.Flag.OBJECT).isEmpty(),
                "cluster.selfFence", "true, without traffic and a flag that is an object",
                "traffic.flag: object, since nodes read the quarantine mark beside it, or no"
                        + " selfFence: a node that finds no mark to read would stop");
    }

    private static void side(Vault vault, Side side, Servers servers, Section section) {
        Cluster cluster = vault.cluster(side);
        MadeCluster made = cluster.made().orElseThrow();
        String at = side.toString();
        section.mistakeIf(cluster.address().getPort() != API_PORT, at, "address " + cluster.address(),
                "port " + API_PORT + ": the balancer passes it through, and functions follow a standby to"
                        + " its leader at the same port");
        section.mistakeIf(made.subnets().size() < 3, at, "cluster.subnets in " + made.subnets().size() + " zones",
                "three at least: " + (made.subnets().size() < 2
                        ? "the zone that goes takes the cluster with it"
                        : "of two zones one holds the quorum of " + servers.nodes()
                                + " nodes, and is the one that goes"));
        for (String zone : made.subnets().keySet()) {
            section.mistakeIf(!zone.matches(cluster.region() + "[a-z]"), at, "cluster.subnets." + zone,
                    "a zone of " + cluster.region() + ", for example " + cluster.region() + "a");
        }
        made.subnets().forEach((zone, range) -> {
            long free = range.size() - TAKEN;
            if (range.bits() < 16 || range.bits() > 28) {
                section.mistake(at, "cluster.subnets." + zone + " " + range,
                        "/16 to /28, which is what a subnet may be");
            } else if (free < servers.nodes() + 1) {
                section.mistake(at, "cluster.subnets." + zone + " " + range, (servers.nodes() + 1 + TAKEN)
                        + " addresses at least: all nodes and one more, the balancer, and five that AWS keeps");
            }
        });
        List<Map.Entry<String, Cidr>> ranges = List.copyOf(made.subnets().entrySet());
        for (int i = 0; i < ranges.size(); i++) {
            for (int j = i + 1; j < ranges.size(); j++) {
                overlap(section, at, "cluster.subnets." + ranges.get(i).getKey(), ranges.get(i).getValue(),
                        "cluster.subnets." + ranges.get(j).getKey(), ranges.get(j).getValue());
            }
        }
    }

    private static void seal(Vault vault, Servers servers, Section section) {
        servers.sealKey().ifPresent(key -> {
            boolean second = vault.bucketRegions().size() > 1;
            section.mistakeIf(second && !key.contains(":key/mrk-"), "cluster.seal",
                    "'" + key + "', which isn't multi-Region",
                    "a key whose id begins with mrk-, with a replica in " + vault.bucketRegions().getLast()
                            + ": no other key opens there what this one"
                            + " sealed, and a key can't be made multi-Region later");
            section.mistakeIf(vault.bucketRegions().stream().noneMatch(region -> key.contains(":" + region + ":")),
                    "cluster.seal", "'" + key + "'", "a key in " + String.join(" or ", vault.bucketRegions()));
        });
    }

    private static void edition(Vault vault, Servers servers, Section section) {
        boolean openBao = vault.edition() == Edition.OPENBAO;
        section.mistakeIf(openBao && servers.awsLogin().isPresent(), "cluster.awsLogin", "a login by AWS roles",
                "none: OpenBao has no such auth method built in; its functions log in by AppRole");
        section.mistakeIf(openBao && servers.licence().isPresent(), "cluster.licence", servers.licence().orElse(""),
                "none: OpenBao takes no licence");
        for (Side side : vault.madeSides()) {
            Server server = vault.cluster(side).made().orElseThrow().server();
            vault.edition()
                    .tooOld(server.version().toString())
                    .ifPresent(why -> section.mistake("cluster", "server.version: " + why,
                            vault.edition().oldest() + " or newer"));
            section.mistakeIf(openBao && server.sealPlugin().isEmpty() && !server.version().olderThan(PLUGIN_SINCE),
                    "cluster", "server OpenBao " + server.version() + " without sealPlugin",
                    "server.sealPlugin: { key, sha256 } of openbao-plugin-kms-aws: from 2.7 on OpenBao"
                            + " unseals by KMS only with it");
        }
    }

    private static void bothSides(Vault vault, Side earlier, Side later, Section section) {
        MadeCluster first = vault.cluster(earlier).made().orElseThrow();
        MadeCluster second = vault.cluster(later).made().orElseThrow();
        section.mistakeIf(second.server().version().olderThan(first.server().version()), later.toString(),
                "cluster.server " + second.server().version(), first.server().version()
                        + " or newer, as home is: an older server may not understand what a newer one has stored");
        first.subnets()
                .forEach((zone, range) -> second.subnets()
                        .forEach((other, its) -> overlap(section, later.toString(), "cluster.subnets." + other, its,
                                earlier + ".cluster.subnets." + zone, range)));
    }

    private static void overlap(Section section, String at, String key, Cidr range, String where, Cidr taken) {
        section.mistakeIf(range.overlaps(taken), at, key + " " + range,
                "addresses that aren't in " + where + " (" + taken + "): a fence tells nodes apart by them");
    }
}
