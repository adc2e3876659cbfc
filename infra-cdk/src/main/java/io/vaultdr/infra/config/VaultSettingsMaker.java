package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Cidr;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.runtime.ClusterDrillSettings;
import io.vaultdr.runtime.DrillSettings;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Failover.Prefer;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Makes the settings of functions from a configuration. */
public final class VaultSettingsMaker {
    private VaultSettingsMaker() {}

    /**
     * The settings that all functions of a vault read.
     *
     * @param topicArn the topic that the functions page by
     */
    public static VaultSettings settings(Vault vault, String topicArn) {
        Names names = vault.names();
        return new VaultSettings(vault.id(), vault.edition(), vault.stage(), names.account(),
                vault.activeActive().isPresent()
                        ? region(vault, Side.HOME, names)
                        : cluster(vault.home(), made(vault, names)),
                vault.dr().filter(dr -> vault.probed()).map(dr -> cluster(dr, made(vault, names))),
                vault.bucketRegions().stream().map(region -> snapshots(names, region)).toList(),
                vault.probed()
                        ? vault.vantages()
                                .stream()
                                .map(region -> new VaultSettings.Vantage(region, vault.role(region)))
                                .toList()
                        : List.of(),
                vault.probed() ? Optional.of(failover(vault, names)) : Optional.empty(),
                vault.traffic().filter(traffic -> vault.probed()).map(traffic -> traffic(vault, traffic, names)),
                Slots.DEFAULT_LENGTH, vault.snapshots().every(), topicArn,
                vault.activeActive().map(it -> activeActive(vault, it, names)));
    }

    private static VaultSettings.ActiveActive activeActive(Vault vault, Config.ActiveActive spread, Names names) {
        Map<Side, List<Cidr>> subnets = new TreeMap<>();
        vault.sides()
                .forEach(side -> subnets.put(side,
                        List.copyOf(vault.cluster(side).made().orElseThrow().subnets().values())));
        return new VaultSettings.ActiveActive(region(vault, Side.SECOND, names), region(vault, Side.THIRD, names),
                subnets, spread.staleReads(), vault.timings().coolDown(), vault.timings().askAgainAfter(),
                spread.quietWrites(), names.marks(), names.of("member"), spread.adopt().isPresent());
    }

    /** One region of an active-active cluster. Functions look for the leader behind the addresses of all regions. */
    private static VaultSettings.Cluster region(Vault vault, Side side, Names names) {
        Config.Cluster own = vault.cluster(side);
        List<URI> all = Stream.concat(vault.whole(own).stream().map(Config.Cluster::address),
                vault.activeActive().flatMap(Config.ActiveActive::adopt).flatMap(Config.Adopted::address).stream())
                .toList();
        return new VaultSettings.Cluster(own.region(), own.address(), all, own.serverName(), own.login(),
                own.autoScalingGroup(), own.instances(), vault.fewest(side), own.awsLogin(), made(vault, names));
    }

    /** The settings of functions that restore snapshots in isolation. */
    public static ProofSettings proof(Vault any) {
        Vault vault = any.there();
        Names names = vault.names();
        Prove prove = vault.proving().orElseThrow();
        String region = vault.proofRegion();
        return new ProofSettings(snapshots(names, region), artifact(names, region, prove.server()),
                prove.sealPlugin().map(it -> artifact(names, region, it)), plugins(names, region, prove),
                prove.licence(), prove.seal(), vault.proofLogin(),
                Math.min(vault.snapshots().largest(), FunctionSizes.LARGEST_PROVABLE), SWEEP,
                prove.recover().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new VaultSettings.Bucket(region, names.recovered(region), names.account())),
                prove.recover());
    }

    /** How often the prover looks for the newest snapshot without a proof. */
    public static final Duration SWEEP = Duration.ofMinutes(15);

    private static Map<String, ProofSettings.Artifact> plugins(Names names, String region, Prove prove) {
        Map<String, ProofSettings.Artifact> plugins = new TreeMap<>();
        prove.plugins().forEach((file, it) -> plugins.put(file, artifact(names, region, it)));
        return plugins;
    }

    private static ProofSettings.Artifact artifact(Names names, String region, Config.Artifact artifact) {
        return new ProofSettings.Artifact(artifact.bucket().orElseGet(() -> names.servers(region)), artifact.key(),
                artifact.sha256());
    }

    public static DrillSettings drill(Vault vault) {
        Names names = vault.names();
        String region = vault.drillRegion();
        return new DrillSettings(new VaultSettings.Bucket(region, names.drills(region), names.account()),
                names.arn("kms", region, names.drillKeyAlias()),
                takeSnapshot(names, vault.activeActive().isPresent() ? region : vault.home().region()),
                vault.dr().filter(dr -> vault.probed()).map(dr -> takeSnapshot(names, dr.region())),
                vault.goals().rpo(), vault.goals().rto(), vault.bootsDrills());
    }

    /** The settings of the function that boots a drill's own cluster. */
    public static ClusterDrillSettings drillCluster(Vault vault) {
        Names names = vault.names();
        VaultSettings.Cluster dr = cluster(vault.drCluster());
        return new ClusterDrillSettings(
                new VaultSettings.Cluster(dr.region(), dr.address(), dr.nodes(), dr.serverName(), dr.login(),
                        Optional.of(names.drillGroup()), Optional.of(Names.drillInstances(vault.id())), dr.voters(),
                        dr.awsLogin(), Optional.empty()),
                names.of("restart"), names.of("wipe"), names.of("without-audit"));
    }

    private static String takeSnapshot(Names names, String region) {
        return names.functionArn(region, "take-snapshot") + ":live";
    }

    private static VaultSettings.Bucket snapshots(Names names, String region) {
        return new VaultSettings.Bucket(region, names.snapshots(region), names.owner(region),
                names.existingKey(region));
    }

    /** How long the termination of an instance is held if its peer can't be removed yet. */
    private static final Duration HOLD_LIMIT = Duration.ofHours(2);

    private static Optional<VaultSettings.Made> made(Vault vault, Names names) {
        return vault.servers()
                .map(servers -> new VaultSettings.Made(servers.nodes(), names.launchHook(), names.terminationHook(),
                        HOLD_LIMIT, names.recoveryKeys(), names.initialisation(), names.of("wipe"), vault.auditFile(),
                        vault.breakGlass().login()));
    }

    /** The settings for callers that only talk to the cluster's servers. */
    public static VaultSettings.Cluster cluster(Config.Cluster cluster) {
        return cluster(cluster, Optional.empty());
    }

    private static VaultSettings.Cluster cluster(Config.Cluster cluster, Optional<VaultSettings.Made> made) {
        return new VaultSettings.Cluster(cluster.region(), cluster.address(), cluster.nodes(), cluster.serverName(),
                cluster.login(), cluster.autoScalingGroup(), cluster.instances(), cluster.voters(), cluster.awsLogin(),
                made.filter(it -> cluster.made().isPresent()));
    }

    private static VaultSettings.Failover failover(Vault vault, Names names) {
        Config.Timings timings = vault.timings();
        return new VaultSettings.Failover(names.table(), names.stage(),
                names.stateMachineArn(vault.drCluster().region()), names.of("restart"), names.of("wipe"),
                names.of("without-audit"), names.of("configuration"), names.of("stop"), vault.service().unit(),
                timings.coolDown(), timings.askAgainAfter(), timings.approvalTimeout(), timings.acceptedLoss(),
                timings.snapshotMaxAge(),
                vault.proving().filter(it -> FunctionSizes.provable(vault.snapshots().largest())).map(Prove::maxAge),
                vault.proving().map(Prove::prefer).orElse(Prefer.PROVEN), vault.strategy());
    }

    /** The traffic flags that are objects. Fence marks a quarantine beside them, and nodes look for it there. */
    public static Stream<VaultSettings.Flag.InBucket> flagBuckets(Vault vault) {
        return settings(vault, "").traffic()
                .stream()
                .flatMap(traffic -> traffic.flags().stream())
                .filter(VaultSettings.Flag.InBucket.class::isInstance)
                .map(VaultSettings.Flag.InBucket.class::cast);
    }

    private static VaultSettings.Traffic traffic(Vault vault, Config.Traffic traffic, Names names) {
        List<String> regions = new ArrayList<>(List.of(vault.drCluster().region()));
        vault.witness().ifPresent(regions::add);
        return new VaultSettings.Traffic(traffic.zone(), traffic.name(), names.of("home"), names.of("dr"),
                regions.stream().map(region -> flag(traffic.flag(), region, names)).toList());
    }

    private static VaultSettings.Flag flag(Config.Traffic.Flag flag, String region, Names names) {
        return switch (flag) {
            case OBJECT -> new VaultSettings.Flag.InBucket(region, names.of("flag-" + names.account() + "-" + region),
                    Names.FLAG_KEY);
            case METRIC -> new VaultSettings.Flag.InMetric(region, names.of("traffic"), Names.FLAG_METRIC,
                    names.of("clients-to-dr"));
        };
    }
}
