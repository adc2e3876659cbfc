package io.vaultdr.infra.check;

import io.vaultdr.infra.check.NetworkPaths.NetworkPath;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Traffic;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.ValueFormat;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a vault needs for its next stage.
 *
 * @param keys what to write into the configuration, as path: meaning
 * @param paths additional network paths, as far as the configuration tells
 * @param permissions additional permissions of roles
 * @param monthly additional costs, as far as the configuration tells
 */
public record NextStage(VaultId vault, Stage next, List<String> keys, List<NetworkPath> paths, List<String> permissions,
        List<Cost.Item> monthly) {
    /** The next stage of each vault that isn't on the last one. */
    public static List<NextStage> of(Config config) {
        return config.vaults()
                .stream()
                .filter(vault -> vault.stage() != Stage.AUTOMATIC)
                .map(vault -> of(config, vault, Stage.values()[vault.stage().ordinal() + 1]))
                .toList();
    }

    private static NextStage of(Config config, Vault vault, Stage next) {
        List<String> keys = new ArrayList<>();
        String at = "vaults." + vault.id() + ".";
        keys.add(at + "stage: " + ValueFormat.written(next));
        if (vault.activeActive().isPresent() && next != Stage.PROVEN) {
            // The same functions run on every stage. It only decides what they may do.
            return new NextStage(vault.id(), next, keys, List.of(), List.of(), List.of());
        }
        switch (next) {
            case BACKUP -> throw new IllegalArgumentException("backup is the first stage");
            case PROVEN -> {
                if (vault.prove().isEmpty()) {
                    keys.add(at + "prove: " + Prove.EXPECTED);
                    keys.add("  'vault-dr upload " + vault.id() + " FILE' takes the server's release for Linux on arm64"
                            + " and prints the line 'server'");
                }
                if (vault.copyTo().isEmpty()) {
                    keys.add(at + "copyTo: another region, where snapshots are proven too; without it they are in "
                            + vault.home().region());
                }
            }
            case OBSERVE -> observeKeys(vault, at, keys);
            case APPROVAL -> {
                if (vault.traffic().isEmpty()) {
                    keys.add(at + "traffic: { zone, name, ttl, home, dr, flag }: the CNAME that"
                            + " clients use, and its target on each side");
                }
            }
            case AUTOMATIC -> keys.add(at + "timings.acceptedLoss: how much may be lost without asking, more than "
                    + ValueFormat.written(vault.snapshots().every()));
        }
        int outside = vault.vantagesOutsideHome().size();
        int wanted = next == Stage.PROVEN ? 0 : next == Stage.AUTOMATIC ? 2 : 1;
        boolean seen = next == Stage.PROVEN
                || vault.dr().filter(dr -> !config.vantages().containsKey(dr.region())).isEmpty();
        if (outside < wanted || !seen) {
            keys.add("vantages: " + wanted + " regions outside " + vault.home().region() + " at least (now " + outside
                    + "), each { vpc, subnets }"
                    + (next == Stage.AUTOMATIC
                            ? "; the DR region and a third one"
                            : "; the DR region is one of them, home's own helps too"));
        }
        boolean known = vault.prove().isPresent()
                && (next == Stage.PROVEN || (vault.dr().isPresent() && outside >= wanted && seen));
        Config then = known
                ? config.with(
                        config.vaults().stream().map(it -> it.id().equals(vault.id()) ? vault.on(next) : it).toList())
                : config;
        List<NetworkPath> now = NetworkPaths.of(config);
        return new NextStage(vault.id(), next, List.copyOf(keys),
                NetworkPaths.of(then).stream().filter(it -> !now.contains(it)).toList(),
                permissions(config, vault, next), more(Cost.of(config), Cost.of(then)));
    }

    private static void observeKeys(Vault vault, String at, List<String> keys) {
        if (vault.home().instances().isEmpty()) {
            keys.add(at + "home.instances: { tag: value } of home's servers, for Systems Manager");
        }
        Optional<Cluster> dr = vault.dr();
        if (dr.isEmpty()) {
            keys.add(at + "dr: { region, address, nodes, login, vpc, instances,"
                    + " autoScalingGroup, voters } of the DR cluster: one running,"
                    + " uninitialised node; or dr.cluster, which has it made");
            return;
        }
        if (dr.get().instances().isEmpty()) {
            keys.add(at + "dr.instances: { tag: value } of its servers");
        }
        if (dr.get().autoScalingGroup().isEmpty()) {
            keys.add(at + "dr.autoScalingGroup: the group that its servers belong to");
        }
    }

    /** What each item costs more than until now. */
    private static List<Cost.Item> more(Cost now, Cost then) {
        List<Cost.Item> more = new ArrayList<>();
        for (Cost.Item item : then.items()) {
            Optional<Cost.Item> before = now.items()
                    .stream()
                    .filter(it -> it.vault().equals(item.vault()) && it.what().equals(item.what()))
                    .findFirst();
            double usd = item.usd() - before.map(Cost.Item::usd).orElse(0.0);
            if (usd > 0.005) {
                more.add(new Cost.Item(item.vault(), item.what(),
                        item.arithmetic() + before.map(it -> ", until now " + it.arithmetic()).orElse(""), usd));
            }
        }
        return more;
    }

    private static List<String> permissions(Config config, Vault vault, Stage next) {
        String names = config.prefix() + "-" + vault.id() + "-";
        return switch (next) {
            case BACKUP -> List.of();
            case PROVEN ->
                List.of(names + "prove-snapshot, from an isolated network: read snapshots of " + vault.proofRegion()
                        + " and the server's program, use the seal key, read the secret <login>/prove, write proofs",
                        names + "drill: invoke " + names + "take-snapshot, sign with its own key, write locked reports",
                        names + "freshness-check: describe the seal key",
                        names + "rotate-logins: write the secrets <login>/… of " + vault.proofRegion());
            case OBSERVE -> Stream.concat(Stream.of(
                    config.prefix() + "-probe in each region of 'vantages': write evidence to " + names
                            + "ledger and metrics to the DR region",
                    names + "evaluate-failover: read and write the ledger, start executions of " + names
                            + "failover, publish to " + names + "pages",
                    names + "fence: run " + names + "stop on home's tagged instances (a dry run leaves that out)",
                    names + "promote: run " + names + "restart, -wipe, -without-audit and -configuration on the DR"
                            + " side's tagged instances, read snapshots of the DR region",
                    names + "grow: change the size of the DR Auto Scaling group",
                    names + "verify, " + names
                            + "grow: read the secrets <login>/verify and <login>/grow of the DR region"),
                    ofMadeCluster(names, vault)).toList();
            case APPROVAL -> List.of(
                    names + "redirect-traffic: " + raiseFlag(vault) + ", change the one weighted record (Route 53),"
                            + " read changes",
                    "people who answer: lambda:InvokeFunction on " + names
                            + "control:operate; people who only look: on " + names + "control:read");
            case AUTOMATIC -> List.of(names + "redirect-traffic: " + raiseFlag(vault) + " in a third region too");
        };
    }

    private static Stream<String> ofMadeCluster(String names, Vault vault) {
        Optional<Cluster> dr = vault.dr().filter(it -> it.made().isPresent());
        if (dr.isEmpty()) {
            return Stream.of();
        }
        Stream<String> care = Stream.of(names + "retire-peer: complete and hold the lifecycle hooks of "
                + dr.get().autoScalingGroup().orElseThrow() + ", read the secret <login>/retire of the DR region",
                "the nodes' role: use the seal key, read their settings, certificate and"
                        + " quarantine marks, find each other, write logs and metrics");
        return vault.on(Stage.OBSERVE).bootsDrills()
                ? Stream.concat(care,
                        Stream.of(names + "drill-cluster: change the size of the drill's own group and run " + names
                                + "restart, -wipe and -without-audit on its instances, in a network without a way out"))
                : care;
    }

    private static String raiseFlag(Vault vault) {
        return vault.traffic().filter(it -> it.flag() == Traffic.Flag.METRIC).isPresent()
                ? "put the flag's datapoint and see its alarm"
                : "put the flag object";
    }
}
