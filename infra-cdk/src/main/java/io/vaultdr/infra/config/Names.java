package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.Existing;
import io.vaultdr.model.Side;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings.Tag;

import java.util.Map;
import java.util.Optional;

/**
 * The names of a vault's resources. Stacks find each other's resources by them, across regions and accounts and without
 * references.
 *
 * @param account the account of the stack or command that uses the names
 * @param owners region → account of the snapshot bucket there
 * @param existing region → the existing snapshot bucket, which no stack makes
 */
public record Names(String prefix, VaultId vault, String account, Map<String, String> owners,
        Map<String, Existing> existing) {
    /** The key of the traffic flag in its bucket. */
    public static final String FLAG_KEY = "traffic/dr";

    /** The metric whose datapoint is the traffic flag: 1 sends clients to the DR side, 0 sends them home. */
    public static final String FLAG_METRIC = "ClientsToDr";

    /** The instance tag that names the SSM parameter with a node's settings. */
    public static final String NODE_TAG = "vault-dr:node";

    private static final String INSTANCES = "vault-dr";

    /** {@code <prefix>-<vault>-<purpose>}. */
    public String of(String purpose) {
        return prefix + "-" + vault + "-" + purpose;
    }

    /** {@code /<prefix>/<vault>/<last>}, of an SSM parameter. */
    private String path(String last) {
        return "/" + prefix + "/" + vault + "/" + last;
    }

    /** The ARN of a resource in this account. */
    public String arn(String service, String region, String resource) {
        return "arn:aws:" + service + ":" + region + ":" + account + ":" + resource;
    }

    public String iamRole(String name) {
        return "arn:aws:iam::" + account + ":role/" + name;
    }

    public String table() {
        return of("ledger");
    }

    public String stateMachine() {
        return of("failover");
    }

    public String stateMachineArn(String region) {
        return arn("states", region, "stateMachine:" + stateMachine());
    }

    /** The alarm that a region can't reach home. */
    public String unreachedAlarm(String vantage) {
        return of("unreached-" + vantage);
    }

    /** The account that owns a region's snapshot bucket and its key. */
    public String owner(String region) {
        return owners.getOrDefault(region, account);
    }

    /** Whether the snapshot bucket of a region is in this account. */
    public boolean owns(String region) {
        return owner(region).equals(account);
    }

    public String snapshots(String region) {
        return existing.containsKey(region)
                ? existing.get(region).bucket()
                : of("snapshots-" + owner(region) + "-" + region);
    }

    /** The ARN of the key of an existing snapshot bucket. */
    public Optional<String> existingKey(String region) {
        return Optional.ofNullable(existing.get(region)).map(Existing::key);
    }

    /** The alias of the key that encrypts snapshots, the same in each region. */
    public String snapshotKeyAlias() {
        return "alias/" + of("snapshots");
    }

    /** The bucket of the programs that restore snapshots. */
    public String servers(String region) {
        return of("servers-" + account + "-" + region);
    }

    /** The bucket that holds, for a day, what was brought back out of a snapshot. */
    public String recovered(String region) {
        return of("recovered-" + account + "-" + region);
    }

    /** The bucket of drills' reports. */
    public String drills(String region) {
        return of("drills-" + account + "-" + region);
    }

    /** The alias of the key that signs drills' reports. */
    public String drillKeyAlias() {
        return "alias/" + of("drill");
    }

    /** The tag of a made cluster's instances. */
    public static Tag instances(VaultId vault, Side side) {
        return new Tag(INSTANCES, vault + "-" + side);
    }

    /** The tag of a drill's own instances. */
    public static Tag drillInstances(VaultId vault) {
        return new Tag(INSTANCES, vault + "-drill");
    }

    /** The Auto Scaling group of a drill's own cluster. */
    public String drillGroup() {
        return of("drill-nodes");
    }

    /** The SSM parameter with the settings of a drill's own nodes. */
    public String drillNodeSettings() {
        return path("node-drill");
    }

    /** The role of a drill's own nodes. */
    public String drillNodeRole(String region) {
        return of("drill-node-" + region);
    }

    /** The Auto Scaling group of a made cluster, its launch template and its load balancer. */
    public static String group(String prefix, VaultId vault, Side side) {
        return prefix + "-" + vault + "-" + side;
    }

    public String group(Side side) {
        return group(prefix, vault, side);
    }

    /** The SSM parameter with the settings of a side's nodes. */
    public String nodeSettings(Side side) {
        return path("node-" + side);
    }

    /**
     * The SSM parameter with the id of the nodes' image, the same in each region. Image Builder's own role writes only
     * below {@code /imagebuilder}. A parameter can't change its data type, so another type needs another name.
     */
    public String image() {
        return "/imagebuilder" + path("ami");
    }

    /** The role of a made cluster's instances, and their instance profile. */
    public String nodeRole(String region) {
        return of("node-" + region);
    }

    /** The role that may read recovery keys, if the configuration has none. */
    public String breakGlassRole(String region) {
        return of("break-glass-" + region);
    }

    /** The alias of the key that seals a made cluster, the same in each region. */
    public String sealKeyAlias() {
        return "alias/" + of("seal");
    }

    /** The secret with the recovery keys, the same in each region. */
    public String recoveryKeys() {
        return prefix + "/" + vault + "/recovery-keys";
    }

    /** The secret in home's region that says how far the initialisation came. */
    public String initialisation() {
        return prefix + "/" + vault + "/initialisation";
    }

    /** The lifecycle hook that holds a new instance until its node votes. */
    public String launchHook() {
        return of("launch");
    }

    /** The lifecycle hook that holds an old instance until its peer is removed. */
    public String terminationHook() {
        return of("terminate");
    }

    /** The topic that pages people. */
    public String pages() {
        return of("pages");
    }

    public String pagesArn(String region) {
        return arn("sns", region, pages());
    }

    /** The SSM parameter with the stage that was deployed last. */
    public String stage() {
        return path("stage");
    }

    /** The SSM parameter that names the removed nodes of an active-active cluster, the same in each region. */
    public String marks() {
        return path("marks");
    }

    /** The ARN of a function, without an alias. */
    public String functionArn(String region, String purpose) {
        return arn("lambda", region, "function:" + of(purpose));
    }

    /** The ARN of the role of a function of this vault. */
    public String roleArn(String region, String purpose) {
        return iamRole(of(purpose) + "-" + region);
    }
}
