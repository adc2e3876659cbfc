package io.vaultdr.rehearsal;

import io.vaultdr.failover.Incident;
import io.vaultdr.infra.VaultDrApp;
import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.runtime.Directories;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.testing.ServerProgram;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * One rehearsal of one scenario: starts the simulated AWS and the vault's servers, deploys what the CDK app
 * synthesises, lets clients work, plays the scenario, and compares the end with what is expected.
 */
record Rehearsal<V extends RehearsedVault>(Rehearse.Options options, Scenario<V> scenario, Console console,
        Path scratch, ChildProcesses processes) {
    private static final Duration FAST_SLOT = Duration.ofSeconds(2);

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(150);

    /** Plays the scenario and writes the report; whether it went as expected. */
    boolean play() throws Exception {
        printHead();
        var slots = new Slots(options.fast() ? FAST_SLOT : Slots.DEFAULT_LENGTH);
        var events = new EventLog(console, Rehearse::giveUp);
        boolean asExpected = false;
        try (var aws = new SimulatedAws(
                new SimulatedAws.Setup(options.root(), scratch, slots.length(), processes::start, events::add))) {
            var context = new RehearsalContext(options.commands(), console, scratch, processes, slots, events, aws,
                    ServerSeals.create(aws, scratch), options.delay());
            try (V vault = scenario.servers().start(context)) {
                asExpected = play(context, vault);
            }
        } finally {
            if (!asExpected) {
                keepLogs();
            }
        }
        return asExpected;
    }

    private void printHead() {
        console.print(Tone.PLAIN, "vault-dr rehearse " + scenario.name());
        console.print(Tone.PLAIN, scenario.what());
        console.print(Tone.PLAIN, "Expected: " + scenario.expected());
        if (options.fast()) {
            console.print(Tone.ACT, "--fast: a slot lasts 2 s instead of 10 s, and the window 24 s instead of 2 min."
                    + " Servers, functions and AWS calls take their real time.");
        }
        console.print(Tone.SOFT,
                "AWS is simulated on this machine. The servers (" + ServerProgram.used()
                        + "), the functions and the templates are real. The KMS key of both regions is "
                        + ServerSeals.described() + ".");
    }

    private boolean play(RehearsalContext context, V vault) throws Exception {
        SimulatedAws aws = context.aws();
        Config config = vault.configure(aws.createHostedZone("example.com"));
        Path assembly = scratch.resolve("cdk.out");
        var stacks = VaultDrApp.synth(config, options.root().resolve("functions/target/vault-dr-functions.zip"),
                assembly);
        console.say(Tone.PLAIN, stacks.size() + " stacks synthesised");
        Clients.Login login = vault.deploy(config, assembly);

        RehearsedStrategy strategy = vault.strategy();
        try (ScheduledExecutorService clock = Executors.newScheduledThreadPool(2,
                Thread.ofPlatform().daemon().name("clock-", 0).factory());
                var clients = new Clients(vault.trust(), strategy::sideOf, vault::addresses, BETWEEN_WRITES)) {
            try {
                clients.start(strategy.clients(), login);
                strategy.ticks().forEach(tick -> repeat(clock, Duration.ofMillis(options.fast() ? 20 : 100), tick));
                Manifest first = vault.takeSnapshot();
                strategy.watch(() -> vault.awaitProof(first.id()));
                vault.awaitSteady();
                vault.mark("all is well");
                Instant begun = Instant.now();
                Optional<String> broken = Optional.empty();
                try {
                    scenario.play().on(vault);
                    strategy.awaitClients(clients);
                } catch (TimeoutException | RuntimeException | AssertionError e) {
                    // The report shows how far it came.
                    broken = Optional.of(String.valueOf(e.getMessage()));
                    console.say(Tone.BAD, broken.get());
                }
                Thread.sleep(options.fast() ? 1_000 : 3_000);
                Instant end = Instant.now();
                clients.stop();
                console.say(Tone.PLAIN, "the clients stop, and every acknowledged write is looked for");
                Clients.Writes writes = clients.lookForAll(strategy.serving(), login);
                Report report = report(context, vault, clients, writes, strategy, begun, end, broken);
                report.print(console);
                Path directory = options.report()
                        .orElse(options.root()
                                .resolve(".vault-dr/rehearsals")
                                .resolve(scenario.name() + (options.fast() ? "-fast" : "")));
                console.print(Tone.PLAIN, "report:    " + directory.resolve("report.html"));
                report.write(directory);
                return report.asExpected();
            } finally {
                clock.shutdownNow();
            }
        }
    }

    /** Does something again and again. An error is printed once and doesn't end it. */
    private void repeat(ScheduledExecutorService clock, Duration every, Runnable what) {
        var printed = new AtomicReference<>("");
        var _ = clock.scheduleWithFixedDelay(() -> {
            try {
                what.run();
            } catch (RuntimeException e) {
                if (!clock.isShutdown() && !printed.getAndSet(e.toString()).equals(e.toString())) {
                    console.say(Tone.BAD, "clock: " + e);
                }
            }
        }, 0, every.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Report report(RehearsalContext context, V vault, Clients clients, Clients.Writes writes,
            RehearsedStrategy strategy, Instant begun, Instant end, Optional<String> broken) throws IOException {
        Slots slots = context.slots();
        List<Report.Page> pages = context.events().pages().stream().filter(page -> !page.at().isBefore(begun)).toList();
        // Before the event everything is the same: a window and a quarter of it are enough.
        Instant start = vault.eventAt()
                .map(at -> at.minus(slots.span(Slots.WINDOW * 5 / 4)))
                .filter(begun::isBefore)
                .orElse(begun);
        StrategyReport done = strategy.report(clients, start, end);
        FailoverTimes times = done.times();
        EndState state = new EndState(slots.length(), vault.eventAt(), done.failover(), writes, clients.written(),
                clients.read(), done.pauses(), vault.buckets().problems(),
                pages.stream().map(Report.Page::subject).toList(), vault.failedChecks(),
                context.aws().callsNotGranted());
        List<String> differences = new ArrayList<>(broken.stream().toList());
        differences.addAll(state.differences(scenario.expectation()));

        Optional<Incident> incident = state.incident();
        List<Report.Mark> marks = new ArrayList<>(vault.marks());
        incident.ifPresent(it -> marks.add(new Report.Mark(it.openedAt(), "incident " + it.id() + " opens")));
        incident.flatMap(it -> it.closedAt().map(at -> new Report.Mark(at, "closed: " + it.outcome())))
                .ifPresent(marks::add);
        marks.removeIf(mark -> mark.at().isBefore(start));
        marks.sort(Comparator.comparing(Report.Mark::at));
        List<Report.Span> spans = new ArrayList<>(done.spans());
        spans.addAll(context.events().spans(start, end));
        List<Report.Model> models = new ArrayList<>(done.models());
        models.addAll(vault.models());
        List<String> findings = incident.map(Incident::findings).orElse(List.of());
        Clients.Seen readers = clients.read();
        long gap = clients.written().longestGap().toMillis();
        return new Report(
                done.pauses().regions().isEmpty()
                        ? Report.result(times.recovery(), clients.written(), writes)
                        : Report.result(done.pauses(), writes),
                scenario.name(), scenario.what(), scenario.expected(), differences.isEmpty(), differences,
                done.strategy(), ServerProgram.used().toString(), slots.window().toMillis() / 1000.0, options.fast(),
                start, end, vault.eventAt(), done.outcome(), done.diagnosis(), done.gates(), done.verdict(),
                findings.stream().filter(it -> it.contains("fence") || it.startsWith("Home still serves")).findFirst(),
                times.detection().map(Duration::toMillis), times.steps(), times.recovery().map(Duration::toMillis),
                times.overhead().map(Duration::toMillis), writes.acknowledged(), writes.lost(),
                incident.map(Incident::predictedLoss), gap, gap, clients.written().errors(),
                new Report.Readers(readers.clients(), readers.attempts(), readers.errors(),
                        readers.longestGap().toMillis()),
                done.pauses(), context.aws().notApplied(), state.callsNotGranted(), context.aws().changedByFast(),
                models, findings, vault.applications(), pages, marks, spans,
                Timeline.writes(clients.attempts(), start, end), console.lines());
    }

    /** Keeps the logs of servers and functions, because the scratch directory is deleted. */
    private void keepLogs() {
        Path kept = options.root().resolve(".vault-dr/rehearsals/logs-" + scenario.name());
        try (Stream<Path> files = Files.walk(scratch)) {
            Directories.delete(kept);
            Files.createDirectories(kept);
            for (Path file : files.filter(it -> it.toString().endsWith(".log")).toList()) {
                Files.copy(file, kept.resolve(scratch.relativize(file).toString().replace('/', '_')));
            }
            console.print(Tone.SOFT, "logs:      " + kept);
        } catch (IOException | UncheckedIOException e) {
            console.print(Tone.BAD, "the logs can't be kept: " + e);
        }
    }
}
