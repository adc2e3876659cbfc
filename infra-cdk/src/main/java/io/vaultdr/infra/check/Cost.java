package io.vaultdr.infra.check;

import io.vaultdr.infra.cluster.MadeClusters;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Egress;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Servers;
import io.vaultdr.infra.config.Config.Traffic.Flag;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a configuration costs a month: list prices of us-east-1 in 2026, 730 hours, no free tier. Servers that exist
 * already, storage and data transfer aren't included. It is for comparing stages, not for a budget.
 *
 * @param items each with its arithmetic
 */
public record Cost(List<Item> items) {
    private static final Duration MONTH = Duration.ofHours(730);
    private static final double GIB_SECOND = 0.0000133334;
    private static final double REQUEST = 0.20 / 1_000_000;
    private static final double ALARM = 0.10;
    private static final double FAST_ALARM = 0.30;
    private static final double METRIC = 0.30;
    private static final double TABLE_WRITE = 0.625 / 1_000_000;
    private static final double TABLE_READ = 0.125 / 1_000_000;
    private static final double KEY = 1.00;
    private static final double ENDPOINT_HOUR = 0.01;
    private static final double VOLUME_GIB = 0.08;
    private static final double SECRET = 0.40;

    /** One item; {@code vault} is empty if all vaults share it. */
    public record Item(Optional<String> vault, String what, String arithmetic, double usd) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%-12s %7.2f USD  %s: %s", vault.orElse("deployment"), usd, what,
                    arithmetic);
        }
    }

    public static Cost of(Config config) {
        Items shared = new Items(Optional.empty(), new ArrayList<>());
        if (!config.probedVaults().isEmpty()) {
            List<FunctionSpec> probes = Functions.probes(config);
            functions(probes, shared);
            // Each has a queue with an alarm.
            shared.product("alarms", "%d x %.2f", alarms(probes) + probes.size(), ALARM);
        }
        config.vaults().forEach(vault -> vault(vault, new Items(Optional.of(vault.id().value()), shared.all)));
        network(config, shared);
        return new Cost(List.copyOf(shared.all));
    }

    /** The sum, in USD. */
    public double total() {
        return items.stream().mapToDouble(Item::usd).sum();
    }

    private record Items(Optional<String> vault, List<Item> all) {
        /** Adds an item whose price is the product of the numbers. */
        void product(String what, String arithmetic, Number... numbers) {
            double usd = 1;
            for (Number number : numbers) {
                usd *= number.doubleValue();
            }
            add(what, usd, arithmetic, numbers);
        }

        // The annotation that it asks for would be one more dependency.
        @SuppressWarnings("AnnotateFormatMethod")
        void add(String what, double usd, String arithmetic, Number... numbers) {
            all.add(new Item(vault, what, String.format(Locale.ROOT, arithmetic, (Object[]) numbers), usd));
        }
    }

    private static void functions(List<FunctionSpec> functions, Items items) {
        double runs = 0;
        double gibSeconds = 0;
        for (FunctionSpec function : functions) {
            for (FunctionSpec.Runs its : function.runs()) {
                double count = (double) MONTH.toSeconds() / its.every().toSeconds();
                runs += count;
                gibSeconds += count * its.length().toMillis() / 1_000 * function.memoryMiB() / 1_024;
            }
        }
        items.add("functions", gibSeconds * GIB_SECOND + runs * REQUEST,
                "%.0f GiB-seconds x %.10f + %.0f runs x 0.20/million", gibSeconds, GIB_SECOND, runs);
    }

    private static int alarms(List<FunctionSpec> functions) {
        return functions.stream().mapToInt(FunctionSpec::alarmCount).sum();
    }

    private static void vault(Vault vault, Items items) {
        List<FunctionSpec> functions = Functions.of(vault);
        int regions = vault.bucketRegions().size();
        int keys = regions;
        int metrics = regions * 6 + (vault.probed() ? 2 : 1) * 7;
        // Each Backup stack has one for its queue and one for dry runs.
        int alarms = alarms(functions) + 2 * (vault.backupRegions().size() + (vault.copyAccount().isPresent() ? 1 : 0));
        int endpoints = 0;
        if (vault.proving().isPresent()) {
            Prove prove = vault.proving().get();
            keys += 1;
            metrics += regions * 2 + 8;
            // Two queues, and drills without a report.
            alarms += 3;
            endpoints += prove.network().isPresent() ? 0 : prove.seal().keyId().isEmpty() ? 2 : 1;
        }
        if (vault.bootsDrills()) {
            // Instances that a drill left over.
            alarms += 1;
            endpoints += 6;
        }
        List<Side> made = vault.clusterRegions().stream().flatMap(region -> vault.madeIn(region).stream()).toList();
        for (Side side : made) {
            // Heal reports three.
            metrics += MadeClusters.metrics(vault) + (vault.activeActive().isPresent() ? 3 : 0);
            // The queue of its functions has one more.
            alarms += MadeClusters.alarms(vault, side) + 1;
        }
        if (vault.servers().filter(it -> it.sealKey().isEmpty()).isPresent()) {
            keys += vault.clusterRegions().size();
        }
        if (vault.probed()) {
            // The queue, and three of the workflow.
            alarms += 4;
        }
        functions(functions, items);
        items.product("alarms", "%d x %.2f", alarms, ALARM);
        items.product("metrics", "%d x %.2f", metrics, METRIC);
        items.product("keys", "%d x %.2f", keys, KEY);
        items.product("dashboard", "%.2f", 3.00);
        if (endpoints > 0) {
            endpoints(endpoints, "of isolated networks", items);
        }
        if (vault.initialises()) {
            items.product("secrets", "%d x %.2f", vault.clusterRegions().size() * (vault.logins().size() + 1) + 1,
                    SECRET);
        }
        made.forEach(side -> servers(vault, side, vault.servers().orElseThrow(), items));
        if (vault.probed()) {
            failover(vault, items);
        }
    }

    private static void endpoints(long count, String whose, Items items) {
        items.product("interface endpoints " + whose + ", in one zone", "%d x %d h x %.3f", count, MONTH.toHours(),
                ENDPOINT_HOUR);
    }

    private static void servers(Vault vault, Side side, Servers servers, Items items) {
        String where = vault.cluster(side).region();
        int running = vault.fewest(side);
        int paid = side == Side.DR && servers.capacityReservation()
                ? vault.reservedPerZone() * vault.drCluster().made().orElseThrow().zones()
                : running;
        Optional<Double> hour = InstancePrice.ofHour(servers.instanceType());
        if (hour.isPresent()) {
            items.add((paid > running ? "instances, reserved, in " : "instances in ") + where,
                    paid * MONTH.toHours() * hour.get(), "%d " + servers.instanceType() + " x %d h x %.5f", paid,
                    MONTH.toHours(), hour.get());
        } else {
            items.add("instances in " + where + ", not counted", 0,
                    "%d " + servers.instanceType() + ", whose price isn't known here", paid);
        }
        items.product("volumes in " + where, "%d x %d GiB x %.2f", running, servers.volumeGiB(), VOLUME_GIB);
        items.add("load balancer in " + where, MONTH.toHours() * (0.0225 + 0.006), "%d h x (0.0225 + one unit 0.006)",
                MONTH.toHours());
    }

    private static void failover(Vault vault, Items items) {
        int vantages = vault.vantages().size();
        double slots = (double) MONTH.toSeconds() / Slots.DEFAULT_LENGTH.toSeconds();
        items.add("probes' metrics", vantages * (METRIC + slots * 0.01 / 1_000),
                "%d regions x (%.2f + %.0f calls x 0.01/1000)", vantages, METRIC, slots);
        items.product("probes' alarms", "%d regions x %.2f", vantages, FAST_ALARM);
        // Each slot is claimed and observed. Each minute's evaluation reads a window of every region.
        items.add("evidence", vantages * (2 * slots * TABLE_WRITE + 10 * MONTH.toMinutes() * TABLE_READ),
                "%d regions x (2 x %.0f writes x 0.625/million + 10 x %d reads x 0.125/million)", vantages, slots,
                MONTH.toMinutes());
        vault.traffic().ifPresent(traffic -> {
            boolean metric = traffic.flag() == Flag.METRIC;
            int flags = vault.witness().isPresent() ? 2 : 1;
            // A check of an endpoint, by HTTPS and every ten seconds; those of alarms and the calculated one are plain.
            double check = metric ? 0.50 : 0.50 + 1.00 + 1.00;
            items.add("health checks", flags * check + 0.50, "%d flags x %.2f + 0.50", flags, check);
            // The metric itself is paid by the hours with a datapoint: next to none.
            if (metric) {
                items.product("alarms of traffic flags", "%d x %.2f", flags, ALARM);
            }
        });
    }

    private static void network(Config config, Items items) {
        Stream<Network> networks = config.vaults()
                .stream()
                .flatMap(vault -> vault.probed()
                        ? Stream.of(vault.home(), vault.drCluster())
                        : vault.whole(vault.home()).stream())
                .map(Cluster::network);
        if (config.egress() == Egress.NAT) {
            long vpcs = Stream
                    .concat(networks,
                            config.probedVaults().isEmpty() ? Stream.of() : config.vantages().values().stream())
                    .map(Network::vpc)
                    .distinct()
                    .count();
            items.product("NAT, where the VPC has none yet", "%d VPCs x %d h x %.3f", vpcs, MONTH.toHours(), 0.045);
            return;
        }
        long endpoints = NetworkPaths.of(config)
                .stream()
                .filter(path -> path.way().startsWith("an interface endpoint"))
                .map(path -> path.vpc() + path.to())
                .distinct()
                .count();
        endpoints(endpoints, "where the VPC has none yet", items);
    }
}
