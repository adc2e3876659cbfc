package io.vaultdr.setup;

import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.AwsLogin;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What vault-dr needs inside a Vault service: a mount for its canary, and a policy and a role for each {@link Intent}.
 * The DR cluster gets it with the first restore.
 *
 * @param recover the KV paths that {@code restore --only} may read, beginning with the mount; {@code *} at the end
 * means everything below. Without any there is no such login
 * @param made whether the CDK app made one of the vault's clusters, which need two more logins
 * @param aws the auth method of functions that log in with their AWS role; empty if all use AppRole
 * @param breakGlass whether people have a login to become administrators after a restore
 */
public record VaultSetup(List<String> recover, boolean made, Optional<AwsLogin> aws, boolean breakGlass) {
    /** The mount of the canary: a KV version 2 secrets engine. */
    public static final String MOUNT = "vault-dr";

    /**
     * Settings of the logins' AppRole mount. Without them, five wrong secret ids would lock a login, and snapshots
     * would contain the lock.
     *
     * @see <a href="https://openbao.org/docs/concepts/user-lockout/">User lockout</a>
     */
    public static final Map<String, Object> UNLOCKED = Map.of("user_lockout_config", Map.of("lockout_disable", true));

    /** A rule as the policies below write it. */
    private static final Pattern RULE = Pattern.compile("path \"([^\"]+)\"\\s*\\{ capabilities = \\[([^]]+)] }");

    public VaultSetup {
        recover = List.copyOf(recover);
    }

    /** The setup of a cluster that the CDK app didn't make, with AppRole logins. */
    public VaultSetup(List<String> recover) {
        this(recover, false);
    }

    /** The same for a cluster that the CDK app may have made. */
    public VaultSetup(List<String> recover, boolean made) {
        this(recover, made, Optional.empty(), true);
    }

    /**
     * An ACL policy.
     *
     * @param purpose who uses it and what for, in one line
     * @param rules in HCL
     */
    public record Policy(String name, String purpose, String rules) {}

    /**
     * A role of an auth method.
     *
     * @param values as the server takes them: texts, whole numbers (durations in seconds), booleans
     */
    public record Role(String path, Map<String, Object> values) {}

    /** The logins to restored copies. */
    private static final Set<Intent> PROVERS = EnumSet.of(Intent.PROVE, Intent.RECOVER);

    /** The logins that are needed in an account that only holds copies. */
    public static final Set<Intent> COPIED = Collections
            .unmodifiableSet(EnumSet.of(Intent.PROVE, Intent.RECOVER, Intent.BREAK_GLASS));

    /** The logins that must be configured. */
    static final Set<Intent> OPTIONAL = EnumSet.of(Intent.RECOVER, Intent.BREAK_GLASS);

    /**
     * A place with secrets of the logins.
     *
     * @param login the prefix of the secrets' names
     * @param copy whether it is in the account that only holds copies, and only has the {@link #COPIED} logins
     */
    public record Place(String region, String login, boolean copy) {}

    /** Every place with secrets of the logins, home's first. */
    public static List<Place> places(VaultSettings vault) {
        List<Place> places = new ArrayList<>();
        String login = vault.home().login();
        places.add(new Place(vault.home().region(), login, false));
        vault.dr().ifPresent(dr -> places.add(new Place(dr.region(), dr.login(), false)));
        if (vault.dr().isEmpty()) {
            // The prover needs them where the copies are, and so do people when home is down.
            vault.own().stream().map(bucket -> new Place(bucket.region(), login, false)).forEach(places::add);
        }
        copy(vault).ifPresent(bucket -> places.add(new Place(bucket.region(), login, true)));
        return places.stream().distinct().toList();
    }

    /** The bucket in another account, if snapshots are proven there. */
    public static Optional<VaultSettings.Bucket> copy(VaultSettings vault) {
        return vault.buckets()
                .stream()
                .filter(bucket -> !vault.own().contains(bucket))
                .filter(_ -> vault.stage().compareTo(VaultSettings.Stage.PROVEN) >= 0)
                .findFirst();
    }

    /** The logins that home's account can replace in every region. */
    public static Set<Intent> rotated(VaultSettings vault) {
        Set<Intent> rotated = EnumSet.copyOf(intents(vault));
        if (copy(vault).isPresent()) {
            rotated.removeAll(COPIED);
        }
        rotated.removeIf(intent -> !byAppRole(intent, vault.home().awsLogin()));
        return rotated;
    }

    /** All logins that {@code vault} may have. */
    public static Set<Intent> intents(VaultSettings vault) {
        return Intent.of(vault.made());
    }

    /** The logins of this setup. */
    public List<Intent> intents() {
        return Intent.of(made)
                .stream()
                .filter(intent -> intent != Intent.RECOVER || !recover.isEmpty())
                .filter(intent -> intent != Intent.BREAK_GLASS || breakGlass)
                .toList();
    }

    /** Those that use AppRole, and have a secret. */
    public List<Intent> appRoles() {
        return intents().stream().filter(intent -> byAppRole(intent, aws)).toList();
    }

    /** Those that use an AWS role. */
    public List<Intent> awsRoles() {
        return intents().stream().filter(intent -> !byAppRole(intent, aws)).toList();
    }

    private static boolean byAppRole(Intent intent, Optional<AwsLogin> aws) {
        return aws.isEmpty() || intent.restored();
    }

    public Policy policy(Intent intent) {
        return new Policy(intent.role(), purpose(intent), rules(intent));
    }

    /** The capabilities that the policy of {@code intent} gives, by path. */
    public Map<String, Set<String>> needs(Intent intent) {
        Map<String, Set<String>> needs = new TreeMap<>();
        Matcher rule = RULE.matcher(rules(intent));
        while (rule.find()) {
            needs.put(rule.group(1),
                    Stream.of(rule.group(2).split(",", -1))
                            .map(it -> it.strip().replace("\"", ""))
                            .collect(Collectors.toCollection(TreeSet::new)));
        }
        return needs;
    }

    /** The setting by which autopilot removes dead servers. */
    public static final String CLEAN_UP = "cleanup_dead_servers";

    /** The path of autopilot's settings. */
    public static final String AUTOPILOT = "sys/storage/raft/autopilot/configuration";

    /**
     * Autopilot's settings for a made cluster. RetirePeer removes dead servers. If it doesn't run, autopilot removes
     * them after a day, but keeps a majority. It keeps enough logs that a new node can catch up without a snapshot.
     *
     * @param nodes how many nodes the complete cluster has
     * @see <a href="https://openbao.org/api-docs/system/storage/raftautopilot/#set-configuration">Set configuration</a>
     */
    public static Map<String, Object> autopilot(int nodes) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put(CLEAN_UP, true);
        values.put("dead_server_last_contact_threshold", "24h0m0s");
        values.put("last_contact_threshold", "10s");
        values.put("max_trailing_logs", 100_000);
        values.put("min_quorum", Math.max(3, nodes / 2 + 1));
        values.put("server_stabilization_time", "10s");
        return values;
    }

    /**
     * The AppRole of {@code intent}. A secret id is valid until it is destroyed. Those for restored copies only work on
     * the machine with the copy, never on the cluster that serves.
     */
    public static Role role(Intent intent) {
        Map<String, Object> values = token(intent);
        values.put("secret_id_ttl", 0);
        values.put("secret_id_num_uses", 0);
        if (PROVERS.contains(intent)) {
            values.put("secret_id_bound_cidrs", "127.0.0.1/32");
        }
        if (intent == Intent.PROVE) {
            // So a proof can check that the login for people works.
            values.put("token_policies", Intent.BREAK_GLASS.role() + "," + intent.role());
        }
        return new Role("auth/" + Login.MOUNT + "/role/" + intent.role(), values);
    }

    /**
     * The role of {@code intent} for AWS roles. They are compared by name, so the server needs neither IAM nor
     * permissions there. An AWS role that was deleted and created again with the same name can still log in.
     *
     * @param arns the ARNs of the functions' roles in every region
     * @see <a href="https://developer.hashicorp.com/vault/api-docs/auth/aws#create-update-role">A role of the AWS auth
     * method</a>
     */
    public static Role awsRole(AwsLogin aws, Intent intent, List<String> arns) {
        Map<String, Object> values = token(intent);
        values.put("auth_type", "iam");
        values.put("bound_iam_principal_arn", String.join(",", arns));
        values.put("resolve_aws_unique_ids", false);
        return new Role("auth/" + aws.mount() + "/role/" + intent.role(), values);
    }

    /** The name of the function that logs in with {@code intent}. */
    public static String function(Intent intent) {
        return switch (intent) {
            case SNAPSHOT -> "take-snapshot";
            case ROTATE -> "rotate-logins";
            case VERIFY -> "verify";
            case GROW -> "grow";
            case PROVE -> "prove-snapshot";
            case RECOVER -> "restore-secret";
            case RETIRE -> "retire-peer";
            case CONFIGURE -> "initialize-cluster";
            case BREAK_GLASS -> throw new IllegalArgumentException("people log in with " + intent);
        };
    }

    private static Map<String, Object> token(Intent intent) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("token_policies", intent.role());
        values.put("token_no_default_policy", true);
        values.put("token_type", "service");
        values.put("token_ttl", 1200);
        values.put("token_max_ttl", 3600);
        return values;
    }

    private static String purpose(Intent intent) {
        return switch (intent) {
            case SNAPSHOT -> "TakeSnapshot: reads snapshots, writes the canary, lists what a restored server"
                    + " will need: audit devices, plugins, namespaces with a seal of their own.";
            case VERIFY -> "Promote and Verify: read the canary back, write beside it, look which namespaces are"
                    + " shut and whether anything is recorded.";
            case GROW -> "Grow: watches nodes join and tells autopilot what to expect.";
            case PROVE -> "ProveSnapshot, on a restored copy: reads the canary back and counts mounts,"
                    + " policies, entities, keys, leases and what else a restore touches outside the cluster.";
            case RECOVER -> "restore --only, on a restored copy: reads what was lost by mistake.";
            case ROTATE -> "RotateLogins: issues and destroys the secret ids of these logins.";
            case RETIRE -> "RetirePeer and Heal: remove the peers of instances that go; a leader steps down first.";
            case CONFIGURE -> "InitializeCluster: reads back what it set up, changes nothing.";
            case BREAK_GLASS -> "People, after a restore: begin to make a root token, which only the recovery keys"
                    + " finish. Reads nothing.";
        };
    }

    /** The rules of the login, and those that every token needs for itself. */
    private String rules(Intent intent) {
        return own(intent) + """
                path "auth/token/lookup-self" { capabilities = ["read"] }
                path "auth/token/renew-self"  { capabilities = ["update"] }
                path "auth/token/revoke-self" { capabilities = ["update"] }
                path "sys/capabilities-self"  { capabilities = ["update"] }
                """;
    }

    private String own(Intent intent) {
        return switch (intent) {
            // Namespaces are searched three levels deep.
            case SNAPSHOT -> """
                    path "sys/storage/raft/snapshot" { capabilities = ["read"] }
                    path "vault-dr/data/canary"      { capabilities = ["create", "read", "update"] }
                    path "sys/audit"                 { capabilities = ["read", "sudo"] }
                    """ + Stream.of("", "+/", "+/+/", "+/+/+/").map(namespace -> """
                    path "@NS@sys/mounts"                   { capabilities = ["read"] }
                    path "@NS@sys/auth"                     { capabilities = ["read"] }
                    path "@NS@sys/namespaces"               { capabilities = ["list"] }
                    path "@NS@sys/namespaces/+/seal-status" { capabilities = ["read"] }
                    """.replace("@NS@", namespace)).collect(Collectors.joining());
            case VERIFY -> """
                    path "vault-dr/data/canary" { capabilities = ["read"] }
                    path "vault-dr/data/verify" { capabilities = ["create", "read", "update"] }
                    path "sys/audit"                        { capabilities = ["read", "sudo"] }
                    path "sys/namespaces/+/seal-status"     { capabilities = ["read"] }
                    path "+/sys/namespaces/+/seal-status"   { capabilities = ["read"] }
                    path "+/+/sys/namespaces/+/seal-status" { capabilities = ["read"] }
                    """;
            case GROW -> """
                    path "sys/storage/raft/configuration"           { capabilities = ["read"] }
                    path "sys/storage/raft/autopilot/state"         { capabilities = ["read"] }
                    path "sys/storage/raft/autopilot/configuration" { capabilities = ["read", "update"] }
                    """;
            // Engines with more than three names in their path are not counted. Keys and connections are listed but
            // never read, because a policy can't distinguish them from secrets of a KV version 1 engine.
            case PROVE -> """
                    path "vault-dr/data/canary" { capabilities = ["read"] }
                    path "sys/policies/acl"     { capabilities = ["list"] }
                    path "identity/entity/id"   { capabilities = ["list"] }
                    path "+/metadata/*"         { capabilities = ["list"] }
                    path "+/+/metadata/*"       { capabilities = ["list"] }
                    path "+/+/+/metadata/*"     { capabilities = ["list"] }
                    """ + Stream.of("", "+/", "+/+/").map(namespace -> """
                    path "@NS@sys/mounts"          { capabilities = ["read"] }
                    path "@NS@sys/auth"            { capabilities = ["read"] }
                    path "@NS@sys/namespaces"      { capabilities = ["list"] }
                    path "@NS@sys/leases/lookup"   { capabilities = ["update"] }
                    path "@NS@sys/leases/lookup/*" { capabilities = ["list", "sudo"] }
                    """.replace("@NS@", namespace)).collect(Collectors.joining())
                    + Stream.of("config", "static-roles", "keys")
                            .flatMap(listed -> Stream.of("+/", "+/+/", "+/+/+/").map(mount -> mount + listed))
                            .map("path \"%s\" { capabilities = [\"list\"] }\n"::formatted)
                            .collect(Collectors.joining())
                    + """
                            path "@ROLE@/secret-id-accessor/lookup" { capabilities = ["update"] }
                            """.replace("@ROLE@", role(Intent.BREAK_GLASS).path());
            case RECOVER -> recover.stream().flatMap(VaultSetup::splits).collect(Collectors.joining());
            case ROTATE -> appRoles().stream().map(it -> """
                    path "@ROLE@/role-id"                    { capabilities = ["read"] }
                    path "@ROLE@/secret-id"                  { capabilities = ["list", "update"] }
                    path "@ROLE@/secret-id-accessor/lookup"  { capabilities = ["update"] }
                    path "@ROLE@/secret-id-accessor/destroy" { capabilities = ["update"] }
                    """.replace("@ROLE@", role(it).path())).collect(Collectors.joining());
            case RETIRE -> """
                    path "sys/storage/raft/configuration"   { capabilities = ["read"] }
                    path "sys/storage/raft/autopilot/state" { capabilities = ["read"] }
                    path "sys/storage/raft/remove-peer"     { capabilities = ["update"] }
                    path "sys/storage/raft/demote"          { capabilities = ["update"] }
                    path "sys/storage/raft/promote"         { capabilities = ["update"] }
                    path "sys/step-down"                    { capabilities = ["update", "sudo"] }
                    path "vault-dr/data/regions/*"          { capabilities = ["create", "read", "update"] }
                    path "sys/storage/raft/autopilot/configuration" { capabilities = ["read", "update"] }
                    """;
            case CONFIGURE -> """
                    path "sys/storage/raft/autopilot/configuration" { capabilities = ["read"] }
                    path "sys/audit"                                { capabilities = ["read", "sudo"] }
                    path "sys/mounts"                               { capabilities = ["read"] }
                    path "sys/auth"                                 { capabilities = ["read"] }
                    path "sys/policies/acl/vault-dr-*"              { capabilities = ["read"] }
                    path "auth/vault-dr/role/vault-dr-*"            { capabilities = ["read"] }
                    """;
            // The first two are for OpenBao, the others for Vault.
            case BREAK_GLASS -> """
                    path "sys/generate-root-token/attempt" { capabilities = ["read", "update", "delete"] }
                    path "sys/generate-root-token/update"  { capabilities = ["update"] }
                    path "sys/generate-root/attempt"       { capabilities = ["read", "update", "delete"] }
                    path "sys/generate-root/update"        { capabilities = ["update"] }
                    """;
        };
    }

    /**
     * The rules for a KV version 2 secret. The path doesn't say where the engine's mount ends, so each possible end
     * gets its rules.
     */
    private static Stream<String> splits(String path) {
        return IntStream.range(1, path.length() - 1)
                .filter(at -> path.charAt(at) == '/')
                .boxed()
                .flatMap(at -> Stream.of("data", "metadata").map(kind -> rule(path, at, kind)));
    }

    private static String rule(String path, int mount, String kind) {
        return "path \"%s/%s%s\" { capabilities = [\"read\"] }\n".formatted(path.substring(0, mount), kind,
                path.substring(mount));
    }
}
