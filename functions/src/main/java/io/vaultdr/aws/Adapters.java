package io.vaultdr.aws;

import io.vaultdr.cluster.RetirePeer;
import io.vaultdr.failover.DeployedStage;
import io.vaultdr.failover.EvidenceLog;
import io.vaultdr.failover.Executions;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.Pager;
import io.vaultdr.failover.ReadinessCheck;
import io.vaultdr.failover.VaultState;
import io.vaultdr.healing.Marks;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.promotion.Capacity;
import io.vaultdr.promotion.QuarantineMark;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Flag;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.SealKeys;
import io.vaultdr.snapshot.Serving;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.traffic.TrafficFlag;
import io.vaultdr.vault.HttpVaultClients;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.Login;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.arns.Arn;
import software.amazon.awssdk.services.ssm.model.ParameterNotFoundException;

/**
 * A vault's ledger, snapshot buckets, servers and other resources, as a function in one region reaches them. Each call
 * makes a new adapter, which is cheap. Only the clients of AWS and Vault are shared, and stay connected.
 *
 * @param region the region that the function runs in
 * @param vaultClients clients of both clusters' nodes
 */
public record Adapters(String region, VaultSettings vault, AwsClients aws, HttpVaultClients vaultClients) {
    /** How many snapshots are read for the lineage where there is no ledger. Some may have none. */
    private static final int NEWEST = 10;

    private static final Duration ELECTION = Duration.ofSeconds(20);

    /** For servers whose certificates the Java runtime trusts by itself. */
    public Adapters(String region, VaultSettings vault, AwsClients aws) {
        this(region, vault, aws, HttpVaultClients.of(vault, _ -> Optional.empty()));
    }

    /** For the vault that {@code settings} describe. */
    public static Adapters of(Settings settings, AwsClients aws) {
        VaultSettings vault = settings.read(VaultSettings.class);
        return new Adapters(settings.region(), vault, aws, HttpVaultClients.of(vault, settings::authoritiesOf));
    }

    /** For the vault that this Lambda function was deployed for. */
    public static Adapters ofEnvironment() {
        return of(Settings.ofEnvironment(), AwsClients.ofEnvironment());
    }

    /**
     * The vault {@code name} among those that are probed from {@code region}.
     *
     * @throws Failure.Terminal if it isn't among them
     */
    public static Adapters named(String name, List<Adapters> probed, String region) {
        return probed.stream()
                .filter(it -> it.vault().vault().value().equals(name))
                .findFirst()
                .orElseThrow(() -> new Failure.Terminal("check vault " + name,
                        "it isn't among those that are probed from " + region,
                        "Deploy the Vantage stack of " + region + " again"));
    }

    public Clock clock() {
        return Clock.systemUTC();
    }

    public VaultMetrics metrics() {
        return VaultMetrics.embedded(vault.vault());
    }

    /** A directory for large files. */
    public Path scratch() {
        return Path.of(System.getProperty("java.io.tmpdir"), "vault-dr");
    }

    /** The vault's ledger, in its DR region. */
    public Ledger ledger() {
        return new DynamoDbLedger(aws.dynamoDb(dr().region()), failover().table(), vault.vault());
    }

    /** The results of the health checks. They are in the ledger's table. */
    public EvidenceLog evidence() {
        return new DynamoDbEvidence(aws.dynamoDb(dr().region()), failover().table(),
                vault.vantages().stream().map(VaultSettings.Vantage::region).toList());
    }

    public Executions executions() {
        return new StepFunctionsExecutions(aws.stepFunctions(dr().region()), failover().stateMachineArn(),
                vault.vault());
    }

    /** The stage that was last deployed in the region {@code at}; empty if its parameter doesn't exist. */
    public Optional<DeployedStage> deployedStage(String at) {
        String name = failover().stageParameter();
        return AwsCalls
                .find("read parameter " + name, ParameterNotFoundException.class,
                        () -> aws.ssm(at).getParameter(request -> request.name(name)).parameter())
                .flatMap(found -> Arrays.stream(VaultSettings.Stage.values())
                        .filter(stage -> stage.name().equalsIgnoreCase(found.value()))
                        .findFirst()
                        .map(stage -> new DeployedStage(stage, found.lastModifiedDate())));
    }

    /** Pages people through the SNS topic of this region. */
    public Pager pager() {
        return new SnsPager(aws.sns(region), vault.topicArn());
    }

    public LeaderFinder leaders() {
        return new LeaderFinder(vaultClients);
    }

    /** Logs in to Vault with this region's AppRole secrets, or by the function's own AWS role. */
    public Login login() {
        return Login.by(aws.secretsManager(region), aws.identity(region, clock()));
    }

    /** Runs SSM documents on a cluster's instances. */
    public SsmCommands nodeCommands() {
        return new SsmCommands(aws::ssm, clock());
    }

    /** The DR cluster's Auto Scaling group. */
    public Capacity capacity() {
        return new AutoScalingNodes(aws.autoScaling(dr().region()), dr().autoScalingGroup()
                .orElseThrow(
                        () -> missing("names no Auto Scaling group for its DR cluster", "Configure it and deploy")));
    }

    /** The Auto Scaling group of a side, where the configuration names it. */
    public Optional<Capacity> capacityOf(Side side) {
        VaultSettings.Cluster cluster = vault.cluster(side);
        return cluster.autoScalingGroup().map(group -> new AutoScalingNodes(aws.autoScaling(cluster.region()), group));
    }

    public SnapshotStore snapshots(VaultSettings.Bucket bucket) {
        return new S3Bucket(aws, bucket, vault.vault(), clock());
    }

    /** Every snapshot bucket that this account may read, home's first. */
    public List<SnapshotStore> snapshotStores() {
        return vault.seen().stream().map(this::snapshots).toList();
    }

    /** The versions of the objects in this account's own snapshot buckets. */
    public List<S3ObjectVersions> objectVersions() {
        return vault.own().stream().map(bucket -> new S3ObjectVersions(aws, bucket, vault.vault())).toList();
    }

    /** The proofs in {@link #snapshotStores}; none below the stage {@code proven}. */
    public List<Proofs> proofs() {
        return proven()
                ? vault.seen().stream().<Proofs>map(bucket -> new S3Proofs(aws, bucket, clock())).toList()
                : List.of();
    }

    /** Whether this vault's snapshots are proven. */
    public boolean proven() {
        return vault.stage().compareTo(VaultSettings.Stage.PROVEN) >= 0;
    }

    /** The snapshots in the DR region. */
    public Catalog drCatalog() {
        return snapshots(drBucket());
    }

    /** The proofs in the DR region. */
    public Proofs drProofs() {
        return new S3Proofs(aws, drBucket(), clock());
    }

    private VaultSettings.Bucket drBucket() {
        return vault.buckets()
                .stream()
                .filter(bucket -> bucket.region().equals(dr().region()))
                .findFirst()
                .orElseThrow(() -> missing("has no bucket in " + dr().region(),
                        "Copy snapshots to the DR region and deploy it"));
    }

    /**
     * The side that serves, as the ledger says. The account that only holds copies can't read the ledger: there home
     * counts as serving, and the newest snapshots say the lineage.
     */
    public Serving serving() {
        if (vault.seen().size() < vault.buckets().size()) {
            return new Serving(Side.HOME,
                    Serving.lineage(snapshotStores().stream().flatMap(store -> store.newest(NEWEST).stream())));
        }
        if (vault.failover().isEmpty()) {
            return Serving.ALWAYS_HOME;
        }
        VaultState state = ledger().state();
        return new Serving(state.serving(), state.lineage());
    }

    /**
     * The side that does the work which only one region may do. It is the side that serves, or that leads an
     * active-active cluster. The function must be able to reach the servers.
     */
    public Serving leading() {
        return vault.activeActive()
                .map(regions -> new Serving(regions.sideOf(
                        leaders().await(vault.home(), ELECTION).leader().address().map(URI::getAuthority).orElse("")),
                        Epoch.ZERO))
                .orElseGet(this::serving);
    }

    /** The flags that send clients to DR. */
    public List<TrafficFlag> flags() {
        return vault.traffic()
                .stream()
                .flatMap(traffic -> traffic.flags().stream())
                .<TrafficFlag>map(flag -> switch (flag) {
                    case Flag.InBucket it -> new S3FlagBucket(aws.s3(it.region()), it);
                    case Flag.InMetric it -> new CloudWatchTrafficFlag(aws.cloudWatch(it.region()), it);
                })
                .toList();
    }

    /** The marks that keep home's servers stopped. Each flag bucket has one. */
    public List<QuarantineMark> quarantineMarks() {
        return vault.traffic()
                .stream()
                .flatMap(traffic -> traffic.flags().stream())
                .filter(Flag.InBucket.class::isInstance)
                .map(Flag.InBucket.class::cast)
                .<QuarantineMark>map(flag -> new S3FlagBucket(aws.s3(flag.region()), flag))
                .toList();
    }

    /** A secret of Secrets Manager in the region {@code at}. */
    public SecretsManagerSecret secret(String at, String name) {
        return new SecretsManagerSecret(at, aws.secretsManager(at), name);
    }

    /** The state of a KMS key, as the key's own region reports it. */
    public SealKeys.State keyState(String arn) {
        return new KmsSealKeys(aws.kms(Arn.fromString(arn).region().orElse(region))).state(arn);
    }

    /** Checks whether DR could take over. Empty unless this region is the vantage in the DR region. */
    public Optional<ReadinessCheck> readiness() {
        return vault.vantages()
                .stream()
                .filter(it -> it.region().equals(region) && it.role() == VaultSettings.Vantage.Role.DR)
                .findFirst()
                .map(_ -> new ReadinessCheck(region, vault, vaultClients, () -> capacity().size().max(),
                        intent -> secret(dr().region(), dr().login() + "/" + intent).exists(), evidence()::standby,
                        drCatalog(), drProofs(), clock()));
    }

    /** The last known configuration of DR's server. Only home has a standby. */
    public Optional<NodeConfiguration> standby() {
        return side() == Side.HOME && vault.failover().isPresent() ? evidence().standby() : Optional.empty();
    }

    /** Reads how DR's server is configured, and keeps it for {@link #standby} and {@link #readiness}. */
    public NodeConfiguration readStandby() {
        NodeConfiguration read = nodeCommands().read(dr(), failover().configurationDocument(), Duration.ofSeconds(90));
        evidence().put(read, clock().instant());
        return read;
    }

    /** The marks that the nodes of an active-active cluster read. */
    public Marks marks() {
        return new SsmMarks(aws, vault);
    }

    /**
     * Replaces the nodes of the made cluster in this region. It removes none while an incident of a failover is open.
     */
    public RetirePeer peers() {
        return new RetirePeer(vault, side(), new RetirePeer.Ports(leaders(), login(),
                new AutoScalingNodes(aws.autoScaling(region), vault.cluster(side()).autoScalingGroup().orElseThrow()),
                () -> vault.failover().isPresent() && ledger().state().phase() instanceof VaultState.Phase.Changing,
                pager()), metrics(), clock());
    }

    /** The side whose cluster is in this region. Fails if there is none. */
    public Side side() {
        return sideHere().orElseThrow(
                () -> missing("has no cluster in " + region, "Deploy this function only where a cluster is"));
    }

    /** The side whose cluster is in this region. */
    public Optional<Side> sideHere() {
        return vault.sides().stream().filter(side -> vault.cluster(side).region().equals(region)).findFirst();
    }

    /** The settings that exist from the stage {@code observe} on. */
    public VaultSettings.Failover failover() {
        return vault.failover()
                .orElseThrow(() -> missing("has no settings for a failover",
                        "Raise its stage to observe or higher and deploy it"));
    }

    public VaultSettings.Cluster dr() {
        return vault.dr()
                .orElseThrow(() -> missing("has no DR cluster", "Configure the vault's dr part and deploy it"));
    }

    private Failure missing(String what, String next) {
        return new Failure.Terminal("read the settings of vault " + vault.vault(), "it " + what, next);
    }
}
