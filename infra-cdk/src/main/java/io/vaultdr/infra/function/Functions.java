package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Side;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which stack has which functions. A new function has a class of its own here, and a line in the method of its stack.
 */
public final class Functions {
    /** The steps of a failover by their purposes, in their order. */
    public static final List<String> STEPS = List.of("judge", "ask-approval", "fence", "promote", "verify",
            "redirect-traffic", "grow", "close-incident");

    /** The purpose of the function that probes all vaults. */
    public static final String PROBE = "probe";

    private Functions() {}

    /** Every function that works for {@code vault}, with the probes that all vaults share. It needs no account. */
    public static List<FunctionSpec> all(Config config, Vault vault) {
        return Stream.concat(of(vault).stream(), vault.probed() ? probes(config).stream() : Stream.empty()).toList();
    }

    /** The probes, one for each region that watches. At least one vault has to be probed. */
    public static List<FunctionSpec> probes(Config config) {
        return config.vantages()
                .keySet()
                .stream()
                .<FunctionSpec>map(region -> new ProbeFunction(config.inAccount(Config.ANY_ACCOUNT), region))
                .toList();
    }

    /** The vault's own functions. It needs no account. */
    public static List<FunctionSpec> of(Vault configured) {
        Vault vault = configured.inAccount(Config.ANY_ACCOUNT);
        Vault there = vault.there();
        List<FunctionSpec> all = new ArrayList<>();
        vault.backupRegions().forEach(region -> all.addAll(ofBackup(vault, region)));
        vault.clusterRegions()
                .forEach(region -> vault.madeIn(region).ifPresent(side -> all.addAll(ofCluster(vault, side))));
        if (there.inCopyAccount()) {
            all.addAll(ofBackup(there, vault.proofRegion()));
        }
        if (vault.proving().isPresent()) {
            all.addAll(ofProof(there));
            all.add(new DrillFunction(vault));
        }
        if (vault.bootsDrills()) {
            all.add(new DrillClusterFunction(vault));
        }
        if (vault.probed()) {
            all.addAll(ofFailover(vault));
            all.addAll(steps(vault));
        }
        return List.copyOf(all);
    }

    /** Those of the stacks {@code backup-REGION} and {@code copy-REGION}. */
    public static List<FunctionSpec> ofBackup(Vault vault, String region) {
        List<FunctionSpec> all = new ArrayList<>();
        boolean cluster = vault.clusterIn(region).isPresent();
        if (cluster) {
            all.add(new TakeSnapshotFunction(vault, region));
            all.add(new RotateLoginsFunction(vault, region));
        }
        if (vault.names().owns(region)) {
            // Retention needs every bucket, so one region of an active-active vault is as good as three.
            if (vault.activeActive().isPresent()
                    ? region.equals(vault.home().region())
                    : cluster || vault.inCopyAccount()) {
                all.add(new RetentionFunction(vault, region));
            }
            all.add(new FreshnessCheckFunction(vault, region));
        }
        return all;
    }

    /** Those of the stack {@code proof}, whose network has no way out. */
    public static List<FunctionSpec> ofProof(Vault vault) {
        FunctionSpec prover = new ProveSnapshotFunction(vault);
        return vault.proving().orElseThrow().recover().isEmpty()
                ? List.of(prover)
                : List.of(prover, new RestoreSecretFunction(vault));
    }

    /** Those that look after a cluster that the CDK app makes. */
    public static List<FunctionSpec> ofCluster(Vault vault, Side side) {
        List<FunctionSpec> all = new ArrayList<>(List.of(new RetirePeerFunction(vault, side)));
        if (side == Side.HOME && vault.initialises()) {
            all.add(new InitializeClusterFunction(vault));
        }
        if (vault.activeActive().isPresent()) {
            Config.Cluster cluster = vault.cluster(side);
            all.addAll(List.of(new HealFunction(vault, cluster), new HealControlFunction(vault, cluster),
                    new RecoverFunction(vault, cluster)));
        }
        return all;
    }

    /** Those of the stack {@code failover}, but for the failover's steps. */
    public static List<FunctionSpec> ofFailover(Vault vault) {
        return List.of(new EvaluateFailoverFunction(vault), new ControlFunction(vault));
    }

    public static List<FunctionSpec> steps(Vault vault) {
        return List.of(new JudgeFunction(vault), new AskApprovalFunction(vault), new FenceFunction(vault),
                new PromoteFunction(vault), new VerifyFunction(vault), new RedirectTrafficFunction(vault),
                new GrowFunction(vault), new CloseIncidentFunction(vault));
    }
}
