package io.vaultdr.rehearsal;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.aws.DynamoDbLedger;
import io.vaultdr.failover.Incident;
import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.model.VaultId;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.aws.EventRules;
import io.vaultdr.rehearsal.aws.Machines;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.rehearsal.aws.Trees;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;

import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * The vault of a rehearsal: what a scenario sees of it, and how it waits. Every wait has a limit. Subclasses know who
 * made the servers.
 */
public abstract class RehearsedVault implements AutoCloseable {
    /** What a wait may take in addition to two windows. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(200);

    protected final RehearsalContext context;
    protected final Console console;
    protected final SimulatedAws aws;
    protected final Slots slots;
    protected final DynamoDbLedger ledger;
    protected final Buckets buckets;
    private final List<Report.Mark> marks = new ArrayList<>();
    private final List<String> failedChecks = new ArrayList<>();
    private final Map<String, String> applications = new LinkedHashMap<>();
    private volatile Optional<Instant> eventAt = Optional.empty();
    private Instant lastScheduled = Instant.EPOCH;

    protected RehearsedVault(RehearsalContext context) {
        this.context = context;
        this.console = context.console();
        this.aws = context.aws();
        this.slots = context.slots();
        this.buckets = new Buckets(aws);
        this.ledger = new DynamoDbLedger(aws.clients().dynamoDb(VaultConfig.DR), VaultConfig.name("ledger"),
                new VaultId(VaultConfig.VAULT));
    }

    /** Writes the vault's configuration; {@code zone} is the id of the hosted zone. */
    protected abstract Config configure(String zone) throws Exception;

    /** Applies the synthesised templates and brings home to service; returns the clients' login. */
    protected abstract Clients.Login deploy(Config config, Path assembly) throws Exception;

    /** Trusts the servers' certificate authority. */
    protected abstract SSLContext trust();

    /** The addresses of a side, as clients reach them. */
    protected abstract List<URI> addresses(Side side);

    /** Its strategy, once it is deployed. */
    protected abstract RehearsedStrategy strategy();

    /** What isn't real about the servers. */
    protected abstract List<Report.Model> models();

    /** Waits until a scenario may begin. */
    protected void awaitSteady() throws Exception {}

    /** Applies the templates, and says what is different from AWS. */
    protected final void apply(Path assembly, Map<String, String> parameters, Machines machines) {
        aws.apply(assembly, parameters, machines);
        List<SimulatedAws.NotApplied> left = aws.notApplied();
        console.say(Tone.GOOD, "applied; " + left.size() + " resources aren't simulated (the report lists them):");
        printCounted(left.stream().map(it -> it.type() + ": " + it.why()));
        if (!aws.changedByFast().isEmpty()) {
            console.say(Tone.ACT, "--fast changed the templates in " + aws.changedByFast().size()
                    + " places (the report lists them):");
            printCounted(aws.changedByFast().stream().map(it -> it.substring(it.indexOf(": ") + 2)));
        }
        CustomerSetup.uploadServer(aws);
    }

    private void printCounted(Stream<String> texts) {
        counted(texts).forEach(line -> console.print(Tone.SOFT, "          " + line));
    }

    /** Each text once, with how often it is there, the most frequent first. */
    static List<String> counted(Stream<String> texts) {
        return texts.collect(Collectors.groupingBy(it -> it, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(it -> String.format(Locale.ROOT, "%4d  %s", it.getValue(), it.getKey()))
                .toList();
    }

    public SimulatedAws aws() {
        return aws;
    }

    Buckets buckets() {
        return buckets;
    }

    DynamoDbLedger ledger() {
        return ledger;
    }

    /** When the event of the scenario happened; empty before. */
    public Optional<Instant> eventAt() {
        return eventAt;
    }

    synchronized List<Report.Mark> marks() {
        return List.copyOf(marks);
    }

    synchronized List<String> failedChecks() {
        return List.copyOf(failedChecks);
    }

    synchronized Map<String, String> applications() {
        return new LinkedHashMap<>(applications);
    }

    /** Notes for the report what an application of the vault experienced, and whether that was expected. */
    synchronized void application(String name, boolean asExpected, String what) {
        applications.put(name, what);
        check(name + ": " + what, asExpected);
    }

    /** Puts a mark into the timeline. */
    protected final synchronized void mark(String what) {
        marks.add(new Report.Mark(Instant.now(), what));
    }

    /** Says what happens to the vault. Times are counted from the first call. */
    public void event(String what) {
        eventAt = eventAt.or(() -> Optional.of(Instant.now()));
        note(Tone.BAD, what);
    }

    /** Says what is done, and marks it in the timeline. */
    public void note(Tone tone, String what) {
        mark(what);
        console.say(tone, "── " + what);
    }

    /** Checks that something is true now. Otherwise the rehearsal isn't as expected. */
    public synchronized void check(String what, boolean holds) {
        console.say(holds ? Tone.GOOD : Tone.BAD, (holds ? "✓ " : "✗ ") + what);
        if (!holds) {
            failedChecks.add(what);
        }
    }

    public void waitSlots(int count) throws InterruptedException {
        console.say(Tone.SOFT, "waiting " + count + " slots, " + Report.text(slots.span(count)));
        Thread.sleep(slots.span(count));
    }

    /** Waits until {@code found} has a sentence to say; fails with {@code what}. */
    public void await(String what, Supplier<Optional<String>> found) throws Exception {
        await(what, slots.span(2 * Slots.WINDOW).plus(PATIENCE), found);
    }

    /** Waits until something is true, and says {@code sentence} then. */
    public void awaitThat(String sentence, BooleanSupplier holds) throws Exception {
        await("'" + sentence + "'", () -> Optional.of(sentence).filter(_ -> holds.getAsBoolean()));
    }

    /** The same with a limit of its own. */
    public void awaitThat(String sentence, Duration limit, BooleanSupplier holds) throws Exception {
        await("'" + sentence + "'", limit, () -> Optional.of(sentence).filter(_ -> holds.getAsBoolean()));
    }

    /** Waits until {@code found} has a sentence to say, for {@code limit} at most. */
    public void await(String what, Duration limit, Supplier<Optional<String>> found) throws Exception {
        String sentence = new Deadline(Clock.systemUTC(), Instant.now().plus(limit)).poll(POLL, found)
                .orElseThrow(() -> new TimeoutException(
                        what + ": not within " + limit.toSeconds() + " s. " + newestDecision()));
        console.say(Tone.ACT, sentence);
    }

    /** What the functions last decided, for a wait that fails. */
    protected String newestDecision() {
        return "Newest evaluation: "
                + ledger.assessment()
                        .map(it -> it.diagnosis() + ", " + it.verdict() + ", missing " + it.missing() + ", "
                                + it.evidence())
                        .orElse("none")
                + newestIncident().map(it -> "; incident " + it.id() + " " + it.steps()).orElse("");
    }

    Optional<Incident> newestIncident() {
        return ledger.incidents(1).stream().findFirst();
    }

    /**
     * Takes a snapshot at home as the schedule does, and waits for it. If the schedule has taken this minute's, it
     * takes the next minute's: the snapshot holds everything that was written before.
     */
    public Manifest takeSnapshot() {
        return takeSnapshot(VaultConfig.HOME);
    }

    /** The same in another region. */
    protected final Manifest takeSnapshot(String region) {
        JsonNode taken;
        do {
            taken = scheduled(region, "take-snapshot");
        } while (taken.path("outcome").asText().equals("ALREADY"));
        String id = taken.path("id").asText();
        Manifest manifest = buckets.find(id)
                .orElseThrow(() -> new IllegalStateException("TakeSnapshot: no " + id + " in " + VaultConfig.DR));
        console.say(Tone.GOOD, "snapshot " + id + ": " + manifest.bytes() / 1024 + " KiB, index " + manifest.index());
        return manifest;
    }

    /** Invokes a function as its schedule does; its answer. */
    public JsonNode scheduled(String region, String purpose) {
        SimulatedAws.Result answer = aws.invoke(region, VaultConfig.name(purpose), "live",
                scheduledEvent(nextMinute()));
        if (answer.error().isPresent()) {
            throw new IllegalStateException(purpose + " failed: " + answer.error().get() + " " + answer.payload());
        }
        return Trees.parse(answer.payload());
    }

    /** Takes a snapshot, and waits for its proof. */
    public Proof proveNewSnapshot() throws Exception {
        return awaitProof(takeSnapshot().id());
    }

    public Proof awaitProof(String snapshot) throws Exception {
        return awaitProof(snapshot, Optional.empty());
    }

    /** Waits for a proof of the snapshot, but not for {@code before}. */
    Proof awaitProof(String snapshot, Optional<Proof> before) throws Exception {
        await("a proof of " + snapshot,
                () -> buckets.proof(snapshot)
                        .filter(it -> !before.equals(Optional.of(it)))
                        .map(it -> "proof of " + snapshot + ": " + it.verdict()
                                + it.reason().map(why -> ", " + why).orElse("") + " after "
                                + it.stages()
                                        .stream()
                                        .map(step -> step.name() + " " + Report.text(step.took()))
                                        .collect(Collectors.joining(", "))));
        return buckets.proof(snapshot).orElseThrow();
    }

    /** This minute, or the one after the last that was given. */
    Instant nextMinute() {
        Instant minute = Instant.now().truncatedTo(ChronoUnit.MINUTES);
        Instant next = lastScheduled.plusSeconds(60);
        lastScheduled = next.isAfter(minute) ? next : minute;
        return lastScheduled;
    }

    /** The event that a schedule sends in {@code minute}. */
    protected static String scheduledEvent(Instant minute) {
        return EventRules.ofSchedule(VaultConfig.HOME, "the rehearsal", minute);
    }

    /** Waits until people are paged with a subject that holds these words. */
    public void awaitPage(String words) throws Exception {
        await("a page with '" + words + "'",
                () -> context.events()
                        .pages()
                        .stream()
                        .filter(it -> it.subject().contains(words))
                        .findFirst()
                        .map(it -> "somebody is paged: " + it.subject()));
    }

    @Override
    public abstract void close();
}
