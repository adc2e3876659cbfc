package io.vaultdr.rehearsal.cluster;

import static io.vaultdr.rehearsal.VaultConfig.region;

import io.vaultdr.healing.RegionIncident;
import io.vaultdr.infra.check.Latency;
import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Side;
import io.vaultdr.rehearsal.Clients;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.StrategyReport;
import io.vaultdr.rehearsal.Operator;
import io.vaultdr.rehearsal.Pauses;
import io.vaultdr.rehearsal.RehearsalContext;
import io.vaultdr.rehearsal.RehearsedStrategy;
import io.vaultdr.rehearsal.Report;
import io.vaultdr.rehearsal.VaultApi;
import io.vaultdr.rehearsal.VaultConfig;
import io.vaultdr.rehearsal.aws.Instance;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One made cluster over three regions, with delays between them. Each region has a writer and a reader at its own
 * address.
 */
class ActiveActiveVault extends MadeVault implements RehearsedStrategy {
    /** A key whose value shows whether a node answers with old data. */
    private static final String SENTINEL = "clients/sentinel";

    private final String stage;
    private final boolean beginsAtHome;
    private final Operator operator;
    private final List<Pauses.Outage> outages = new ArrayList<>();
    private Side asked = Side.HOME;
    private int sentinel;

    /** With {@code beginsAtHome} all five voters are at home, and the other regions have no nodes yet. */
    ActiveActiveVault(RehearsalContext context, String stage, boolean beginsAtHome) throws IOException {
        super(context, Side.ACTIVE_ACTIVE);
        this.stage = stage;
        this.beginsAtHome = beginsAtHome;
        operator = new Operator(context, context.scratch().resolve("hosts-" + VaultConfig.HOME), () -> "");
        aws.regions().delay(this::oneWay);
    }

    private Duration oneWay(String from, String to) {
        return context.delay().orElseGet(() -> Latency.roundTrip(from, to).orElseThrow().dividedBy(2));
    }

    @Override
    protected Config configure(String zone) throws IOException {
        return configure(zone, Optional.empty());
    }

    /** {@code adopt} is the value of the key of that name. */
    final Config configure(String zone, Optional<String> adopt) throws IOException {
        return VaultConfig.write(context.scratch(), context.seals(), tls.caPem(), "",
                servers(context.seals(), adopt.isPresent())
                        + """
                                stage: %s
                                strategy: active-active
                                activeActive: { name: %s, staleReads: %ds, quietWrites: 100%s }
                                timings: { coolDown: 1m }
                                snapshots: { largest: 256MiB }
                                home:
                                """.formatted(stage, VaultConfig.RECORD, slots.window().toSeconds(),
                                adopt.map(it -> ", adopt: " + it).orElse(""))
                        + cluster(Side.HOME, zone, aws.network().prefix(VaultConfig.HOME)) + other(Side.SECOND, "cc")
                        + other(Side.THIRD, "dd"));
    }

    private String other(Side side, String network) {
        return """
                %1$s:
                  region: %2$s
                  address: https://%3$s:8200
                  vpc: vpc-0%4$s11223344556677
                  subnets: [subnet-0%4$s11223344556677]
                  cluster: { subnets: %5$s, routeTable: rtb-0%4$s11223344556677 }
                """.formatted(side, region(side), host(side), network,
                subnets(side, aws.network().prefix(region(side))));
    }

    @Override
    void launch() {
        if (beginsAtHome) {
            // No machine starts there until the scenario brings the region back.
            List.of(VaultConfig.DR, VaultConfig.WITNESS).forEach(aws.groups()::lose);
        }
        super.launch();
        if (beginsAtHome) {
            groups.setDesiredCapacity(it -> it.autoScalingGroupName(group(Side.HOME)).desiredCapacity(NODES));
        }
    }

    @Override
    protected RehearsedStrategy strategy() {
        return this;
    }

    @Override
    public int clients() {
        return Side.ACTIVE_ACTIVE.size();
    }

    @Override
    public Side sideOf(int client) {
        return Side.ACTIVE_ACTIVE.get(client - 1);
    }

    @Override
    public Side serving() {
        return asked;
    }

    @Override
    public void watch(Callable<Proof> proof) throws Exception {
        if (stage.equals("backup")) {
            // Nothing is proven or healed on this stage, so the machine is left to the servers.
            return;
        }
        proof.call();
        // One JVM after the other: all at once would starve the servers.
        for (Side side : Side.ACTIVE_ACTIVE) {
            List.of("retire-peer", "heal", "freshness-check")
                    .forEach(function -> aws.invoke(region(side), VaultConfig.name(function), "live",
                            scheduledEvent(Instant.now())));
        }
        // Before the schedules run: some functions allow only one call at a time.
        if (layout().equals(List.of(2, 2, 1))) {
            checkDryRuns();
        }
        aws.startClock();
    }

    @Override
    public Manifest takeSnapshot() {
        return takeSnapshot(region(leadingSide().orElseThrow()));
    }

    /** Waits until every node gets clients. */
    @Override
    protected void awaitSteady() throws Exception {
        awaitFiveVoters(Set.of());
        awaitThat("every node gets clients", () -> layout()
                .equals(Side.ACTIVE_ACTIVE.stream().map(side -> aws.healthyTargets(region(side))).toList()));
        changeSentinel();
        // Clients give up attempts that hang.
        Thread.sleep(3_000);
    }

    @Override
    protected String newestDecision() {
        return "Peers: " + peers() + "; incident: " + incident();
    }

    @Override
    public StrategyReport report(Clients clients, Instant start, Instant end) {
        Optional<RegionIncident> incident = incident();
        String delays = Stream
                .of(List.of(VaultConfig.HOME, VaultConfig.DR), List.of(VaultConfig.HOME, VaultConfig.WITNESS),
                        List.of(VaultConfig.DR, VaultConfig.WITNESS))
                .map(two -> String.join(" to ", two) + " " + oneWay(two.getFirst(), two.getLast()).toMillis() + " ms")
                .collect(Collectors.joining(", "));
        return StrategyReport.activeActive(incident.map(it -> it.phase().name()).orElse("NONE"), "voters " + layout(),
                incident.map(RegionIncident::decision).orElse("none"), Pauses.of(clients, outages, end),
                List.of(new Report.Model("the delay between regions, one way", delays,
                        context.delay().isPresent() ? "--delay" : "estimated from the distances, as by config check"),
                        new Report.Model("when leadership goes home", "after 1 min, below 100 writes a second",
                                "the rehearsal's configuration; the defaults are 30 min and 5")));
    }

    private Optional<RegionIncident> incident() {
        return home.read("vault-dr/data/regions/incident")
                .map(it -> Json.MAPPER.convertValue(it.path("data"), RegionIncident.class));
    }

    Set<String> ids(Side side) {
        return aws.groups()
                .instances(region(side), group(side))
                .keySet()
                .stream()
                .map(Instance::id)
                .collect(Collectors.toSet());
    }

    /** How many voters home, second and third have. */
    List<Integer> layout() {
        List<Peer> peers = peers().orElse(List.of());
        return Side.ACTIVE_ACTIVE.stream()
                .map(side -> (int) peers.stream().filter(it -> it.voter() && ids(side).contains(it.id())).count())
                .toList();
    }

    Optional<Side> leadingSide() {
        return peers().orElse(List.of())
                .stream()
                .filter(Peer::leader)
                .flatMap(leader -> Side.ACTIVE_ACTIVE.stream().filter(side -> ids(side).contains(leader.id())))
                .findFirst();
    }

    /** Says what happens. From now on the pauses of all clients count but for those of {@code affected}. */
    void outage(String what, Side... affected) {
        List<Side> surviving = Side.ACTIVE_ACTIVE.stream().filter(side -> !List.of(affected).contains(side)).toList();
        event(what);
        outages.add(new Pauses.Outage(Instant.now(), surviving));
        asked = surviving.getFirst();
        askAt(asked);
    }

    /** Takes regions away, with their machines, functions and AWS services. */
    void lose(Side... sides) {
        List<String> regions = Stream.of(sides).map(VaultConfig::region).toList();
        outage("lost: " + String.join(" and ", regions), sides);
        regions.forEach(aws.regions()::cut);
        regions.forEach(aws::loseRegion);
    }

    /** Waits for a leader, and writes a value that lost nodes don't have. */
    void changeSentinel() throws Exception {
        sentinel++;
        awaitThat(region(asked) + " takes writes",
                () -> home.attempt("POST", SENTINEL, Map.of("value", sentinel)).status() == 204);
    }

    /** Whether a client of {@code side} reads the newest value; empty if it gets no data. */
    Optional<Boolean> readsNewest(Side side) {
        var answer = new VaultApi(home.http(), addresses(side).getFirst(), home.token(), Duration.ofSeconds(1))
                .attempt("GET", SENTINEL, Map.of());
        // A node that is catching up wouldn't know the key, or the token.
        return Set.of(200, 403, 404).contains(answer.status())
                ? Optional.of(answer.body().at("/data/value").asInt() == sentinel)
                : Optional.empty();
    }

    /** Brings regions back that are lost or cut off, and reads there all the time until their nodes get clients. */
    void bringBack(Side... sides) throws Exception {
        for (Side side : sides) {
            note(Tone.GOOD, region(side) + " is connected");
            aws.restoreRegion(region(side));
        }
        var old = new AtomicInteger();
        awaitThat("clients read in " + List.of(sides) + ", whose nodes are healthy", starting(), () -> {
            List<Boolean> read = Stream.of(sides).flatMap(side -> readsNewest(side).stream()).toList();
            old.addAndGet(Collections.frequency(read, false));
            return read.size() == sides.length && Stream.of(sides)
                    .allMatch(side -> aws.healthyTargets(region(side)) == Math.max(1, ids(side).size()));
        });
        check("no client there has read old data", old.get() == 0);
    }

    void awaitPhase(RegionIncident.Phase phase) throws Exception {
        await("an incident that is " + phase, starting(), () -> incident().filter(it -> it.phase() == phase)
                .map(it -> "the incident is " + phase + ": " + it.decision()));
        mark("the incident is " + phase);
    }

    /** Waits until home, second and third have so many voters, and there are no other nodes. */
    void awaitLayout(Integer... voters) throws Exception {
        awaitThat("voters: " + List.of(voters), starting(), () -> layout().equals(List.of(voters)));
        awaitFiveVoters(Set.of());
    }

    /** Checks that every node of {@code ids} has put its old data into a folder of that name. */
    void checkKept(String what, Set<String> ids, String name) throws IOException {
        for (String id : ids) {
            check(id + " " + what, machines.keeps(id, name));
        }
    }

    /** Runs the functions of this strategy as their daily dry runs do. */
    private void checkDryRuns() {
        Map.of("heal", "live", "heal-control", "read", "recover", "read")
                .forEach((function, alias) -> check(
                        "the dry run of " + function + " succeeds", aws
                                .invoke(VaultConfig.WITNESS, VaultConfig.name(function), alias,
                                        Event.json(Map.of("dryRun", true)).toString())
                                .error()
                                .isEmpty()));
    }

    /** Types a command about the vault, and checks its exit code and a part of its output. */
    void type(int exit, String says, String command, String... options) throws Exception {
        Operator.Ran ran = operator
                .run(Stream.concat(Stream.of(command, VaultConfig.VAULT), Stream.of(options)).toArray(String[]::new));
        check(command + " ends with " + exit + " and says '" + says + "'", ran.exit() == exit && ran.says(says));
    }
}
