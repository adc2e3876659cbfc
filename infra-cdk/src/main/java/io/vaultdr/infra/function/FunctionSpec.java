package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.setup.VaultSetup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The whole description of one Lambda function. Each function has a subclass of its name. {@link Functions} says which
 * stack deploys it. Network paths, costs, quotas and the doctor read it too, so nothing here starts the CDK.
 */
public abstract class FunctionSpec {
    private static final Pattern WORD = Pattern.compile("(?:^|-)([a-z])");
    protected final Names names;
    protected final String region;
    final String description;
    int scratchMiB = 512;
    Duration timeout = Duration.ofMinutes(1);
    String javaOptions = "";
    List<String> aliases = List.of("live");
    boolean dryRunDaily;
    Optional<Schedule> schedule = Optional.empty();
    final List<Event> events = new ArrayList<>();
    final Map<String, AlarmRule> alarms = new LinkedHashMap<>();
    private final String purpose;
    private final String name;
    private final Optional<String> copyAccount;
    private int memoryMiB = 512;
    private int concurrency;
    private boolean alone;
    private boolean isolated;
    private Optional<Network> network = Optional.empty();
    private List<Cluster> servers = List.of();
    private final List<Runs> runs = new ArrayList<>();
    private final Set<Permission> permissions = new LinkedHashSet<>();
    private final Set<Service> services = new LinkedHashSet<>();

    /** An AWS service that the function calls, by the first part of its host name. */
    public record Service(String name, String region) {}

    /** How often the function runs, and how long a run takes: an estimate for the costs. */
    public record Runs(Duration every, Duration length) {}

    record Schedule(String cron, Duration every) {}

    /** An event that starts the function; {@code what} completes the sentence "Runs when …". */
    record Event(String id, String what, String source, List<String> types, Map<String, Object> detail) {}

    /**
     * A function of one vault.
     *
     * @param purpose the end of its name, such as {@code take-snapshot}; the handler is {@code TakeSnapshotHandler}
     */
    protected FunctionSpec(Vault vault, String region, String purpose, String description) {
        this.names = vault.names();
        this.region = region;
        this.purpose = purpose;
        this.name = names.of(purpose);
        this.description = description;
        this.copyAccount = vault.copyAccount().filter(_ -> vault.inCopyAccount());
    }

    /** A function that all vaults share. */
    protected FunctionSpec(Config config, String region, String purpose, String description) {
        this.names = config.probedVaults().getFirst().names();
        this.region = region;
        this.purpose = purpose;
        this.name = config.prefix() + "-" + purpose;
        this.description = description;
        this.copyAccount = Optional.empty();
    }

    /** Sets the size, where it isn't 512 MiB each. 1,769 MiB of memory come with one whole processor core. */
    protected final void size(int memory, int scratch) {
        memoryMiB = memory;
        scratchMiB = scratch;
    }

    protected final void timeout(Duration limit) {
        timeout = limit;
    }

    /**
     * Lets a function that hashes archives load the native library that does it. Lambda drops its own options where
     * there are others, so the first one is Lambda's.
     *
     * @see <a href="https://docs.aws.amazon.com/lambda/latest/dg/java-customization.html">Java startup behaviour</a>
     */
    protected final void nativeCryptography(String... options) {
        javaOptions = ("-XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED " + String.join(" ", options))
                .strip();
    }

    /** Puts the function into a network, from which it talks to {@code clusters}. */
    protected final void network(Network place, Cluster... clusters) {
        network = Optional.of(place);
        servers = List.of(clusters);
    }

    /**
     * Puts the function into a network that has no way out but endpoints.
     *
     * @param place the network; empty: the stack makes one
     * @param clusters whose ports it talks to inside that network
     */
    protected final void isolated(Optional<Network> place, Cluster... clusters) {
        isolated = true;
        network = place;
        servers = List.of(clusters);
    }

    /** Puts the function into the network of {@code cluster}. It talks to the leader, in whichever region that is. */
    protected final void beside(Vault vault, Cluster cluster) {
        network(cluster.network(), vault.whole(cluster).toArray(Cluster[]::new));
    }

    /** Allows calls to AWS in the function's own region. */
    protected final void may(Permission... allowed) {
        may(region, List.of(allowed));
    }

    /** Allows calls to AWS in {@code where}. The network has to let them through, too. */
    protected final void may(String where, Permission... allowed) {
        may(where, List.of(allowed));
    }

    protected final void may(String where, List<Permission> allowed) {
        for (Permission permission : allowed) {
            permissions.add(permission);
            permission.services().forEach(service -> services.add(new Service(service, where)));
        }
    }

    /** Allows the function to read the ledger, if the vault has one. */
    protected final void mayReadLedger(Vault vault) {
        if (vault.probed()) {
            may(vault.drCluster().region(), Permissions.readLedger(names, vault.drCluster().region()));
        }
    }

    /** Allows the function to write the vault's logins, except for those in a copy's account. */
    protected final void mayReplaceLogins(Vault vault) {
        for (VaultSetup.Place place : VaultSetup.places(VaultSettingsMaker.settings(vault, ""))) {
            if (!place.copy()) {
                may(place.region(), Permissions.logins(names, vault, place.region(), place.login(),
                        "secretsmanager:DescribeSecret", "secretsmanager:PutSecretValue"));
            }
        }
    }

    /** Runs the function on the minutes or hours that are multiples of {@code every}. */
    protected final void every(Duration every, Duration length) {
        long minutes = every.toMinutes();
        schedule(minutes == 1 ? "*" : minutes < 60 ? "0/" + minutes : "0", minutes <= 60 ? "*" : "0/" + minutes / 60,
                every, length);
    }

    protected final void hourly(int minute, Duration length) {
        schedule(String.valueOf(minute), "*", Duration.ofHours(1), length);
    }

    private void schedule(String minute, String hour, Duration every, Duration length) {
        schedule = Optional.of(new Schedule(minute + " " + hour + " * * ? *", every));
        runs(every, length);
    }

    /** Estimates runs that have no schedule here, for the costs. */
    protected final void runs(Duration every, Duration length) {
        runs.add(new Runs(every, length));
    }

    /** Runs the function when EventBridge has an event; {@code what} completes the sentence "Runs when …". */
    protected final void on(String id, String what, String source, List<String> types, Map<String, Object> detail) {
        events.add(new Event(id, what, source, types, detail));
    }

    /**
     * Runs the function once a day up to its last call, which it leaves out. That shows in time what it lacks, and a
     * function in a VPC loses its network interfaces after 14 days without a run.
     */
    protected final void dryRunDaily() {
        dryRunDaily = true;
    }

    /** Names the version that is called, where it isn't only {@code live}. Dry runs use the first name. */
    protected final void aliases(String... all) {
        aliases = List.of(all);
    }

    /** Counts towards the account's quota how many runs there may be at once. */
    protected final void concurrency(int atOnce) {
        concurrency = atOnce;
    }

    /** Allows one run at a time, where two would get into each other's way. */
    protected final void alone() {
        alone = true;
    }

    /**
     * Pages by a metric of the vault that the function reports.
     *
     * @param purpose the end of the alarm's name, and the key of its runbook
     * @return the rule, which pages from 1 on unless it is changed
     */
    protected final AlarmRule alarm(String id, String purpose, String description, String metric, String statistic,
            int minutes) {
        AlarmRule rule = AlarmRule.of(names, purpose, description,
                () -> Metrics.ofVault(names, metric, statistic, minutes));
        alarms.put(id, rule);
        return rule;
    }

    /** The end of the name, such as {@code take-snapshot}. */
    public final String purpose() {
        return purpose;
    }

    /** The purpose as a class or a state is called: {@code TakeSnapshot}. */
    public final String id() {
        return WORD.matcher(purpose).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    public final String name() {
        return name;
    }

    public final String region() {
        return region;
    }

    /** The account, where it isn't home's but that of the copy. */
    public final Optional<String> copyAccount() {
        return copyAccount;
    }

    /** The alias that can be invoked without changing anything. */
    public final String readAlias() {
        return aliases.getFirst();
    }

    public final int memoryMiB() {
        return memoryMiB;
    }

    public final int concurrency() {
        return concurrency;
    }

    public final boolean runsAlone() {
        return alone;
    }

    public final List<Runs> runs() {
        return List.copyOf(runs);
    }

    /** How many alarms it has: errors, throttles, silence where it has a schedule, and its own. */
    public final int alarmCount() {
        return alarms.size() + (schedule.isPresent() ? 3 : 2);
    }

    /** Whether it runs in a VPC. */
    public final boolean inVpc() {
        return isolated || network.isPresent();
    }

    public final boolean isIsolated() {
        return isolated;
    }

    /** The network of the configuration; empty: outside any VPC, or isolated in a network that the stack makes. */
    public final Optional<Network> network() {
        return network;
    }

    /** The clusters that it talks to. */
    public final List<Cluster> servers() {
        return servers;
    }

    public final List<Service> services() {
        return List.copyOf(services);
    }

    /** What it may do, beside what every function may. */
    public final List<Permission> permissions() {
        return List.copyOf(permissions);
    }
}
