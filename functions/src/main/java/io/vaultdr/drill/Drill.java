package io.vaultdr.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.drill.DrillReport.Goals;
import io.vaultdr.drill.DrillReport.StageTime;
import io.vaultdr.drill.DrillState.Outcome;
import io.vaultdr.drill.DrillState.ProvenBefore;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.VaultState;
import io.vaultdr.failover.VaultState.Phase;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.DrillSettings;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.SnapshotStore;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Takes a snapshot, proves it, runs every step of a failover dry, and writes a signed report with the times. This takes
 * many minutes, so a state machine calls the phases and waits in between. Each phase may run twice.
 *
 * <ol>
 * <li><em>begin</em> starts a snapshot of the serving side. It refuses during an incident and while the vault is
 * paused.
 * <li><em>look</em> runs again and again. It waits for the manifest, then for the proof, and then for the dry run of
 * the failover. Each wait has a time limit. An incident ends the drill.
 * <li><em>close</em> writes the report, as JSON and as a page, and signs both.
 * </ol>
 */
public record Drill(VaultSettings vault, DrillSettings settings, Ports ports, VaultMetrics metrics, Clock clock) {
    /** TakeSnapshot may run for fifteen minutes, and may be repeated once. */
    static final Duration ARRIVAL = Duration.ofMinutes(30);

    /** Three attempts of a quarter of an hour each. */
    static final Duration PROOF = Duration.ofMinutes(50);

    /** Enough for the time-outs of all steps. Usually a dry run needs seconds. */
    static final Duration DRY_RUN = Duration.ofMinutes(30);

    /** How many snapshots are searched for a proven one. */
    private static final int LOOKED_THROUGH = 24;

    private static final int FORMAT = 1;
    private static final String STEPPED_DOWN = "The vault was deployed with a lower stage, which has no drills. "
            + "Delete the Drill stack.";

    /**
     * What a drill uses.
     *
     * @param ledger empty on stages without one
     * @param dryRuns empty on stages without a failover
     * @param store the snapshots that are proven
     * @param committedAt when the manifest of a snapshot was written there, to the second; empty if there is none yet
     * @param proofs the proofs beside them
     */
    public record Ports(Optional<Ledger> ledger, Optional<DryRuns> dryRuns, TakeSnapshots takeSnapshots,
            SnapshotStore store, Function<String, Optional<Instant>> committedAt, Proofs proofs, DrillBucket reports,
            Signer signer) {}

    /**
     * Identifies a drill.
     *
     * @param execution the ARN of its execution
     * @param startedAt when the execution began
     */
    public record Run(String execution, Instant startedAt) {
        /** The time when it began and the name of its execution. */
        public String name() {
            return Manifest.TIME.format(startedAt) + "-" + execution.substring(execution.lastIndexOf(':') + 1);
        }

        /** The key of its report. The signature and the page are beside it. */
        public String key() {
            return "drills/" + name() + "/report.json";
        }
    }

    /**
     * The result of a drill.
     *
     * @param report where the signed JSON is; the page and the signature are beside it
     */
    public record Closed(Outcome outcome, String report, List<String> findings) {}

    /** Starts a snapshot, or refuses. */
    public DrillState begin(DrillState state, Run run) {
        if (state.over() || state.snapshot().isPresent()) {
            return state;
        }
        Side serving = Side.HOME;
        if (ports.ledger().isPresent()) {
            VaultState now = ports.ledger().get().state();
            if (now.pause().isPresent()) {
                return state.ended(Outcome.REFUSED, "The vault is paused by " + now.pause().get().by() + ": "
                        + now.pause().get().reason() + ". Resume it first.");
            }
            if (now.steppedDown()) {
                return state.ended(Outcome.REFUSED, STEPPED_DOWN);
            }
            if (!(now.phase() instanceof Phase.Settled)) {
                return state.ended(Outcome.REFUSED,
                        "The vault is changing (" + now.phase() + "). Wait until that has ended.");
            }
            serving = now.serving();
        }
        Optional<ProvenBefore> before = provenBefore();
        Instant now = clock.instant();
        ports.takeSnapshots().invoke(serving, run.startedAt());
        return state.invoked(Manifest.id(vault.vault(), run.startedAt(), vault.snapshotEvery()), now, before);
    }

    private Optional<ProvenBefore> provenBefore() {
        return ports.proofs()
                .newestProven(ports.store().newestIds(LOOKED_THROUGH))
                .flatMap(proof -> ports.store().committed(proof.id()))
                .map(manifest -> new ProvenBefore(manifest.id(), manifest.takenAt()));
    }

    /** Checks what is done, and starts what comes next. */
    public DrillState look(DrillState state, Run run) {
        if (state.over()) {
            return state;
        }
        Optional<Phase> other = ports.ledger()
                .map(ledger -> ledger.state().phase())
                .filter(phase -> !(phase instanceof Phase.Settled));
        if (other.isPresent()) {
            return state.ended(Outcome.STOPPED_BY_INCIDENT,
                    "An incident opened during the drill: " + other.get() + ".");
        }
        String id = DrillState.required(state.snapshot(), "snapshot");
        if (state.arrivedAt().isEmpty()) {
            return ports.committedAt()
                    .apply(id)
                    .map(at -> provable(id)
                            ? look(state.arrived(at), run)
                            : state.arrived(at).ended(Outcome.REFUSED, STEPPED_DOWN))
                    .orElseGet(() -> waited(state, DrillState.required(state.invokedAt(), "invokedAt"), ARRIVAL,
                            Manifest.key(id) + " to be committed in " + ports.store().region(),
                            "TakeSnapshot's log says why"));
        }
        return state.dryRun().isPresent()
                ? steps(state, run, state.dryRun().get())
                : proof(state, run, id, state.arrivedAt().get());
    }

    private boolean provable(String id) {
        return ports.store().committed(id).filter(snapshot -> !snapshot.provable()).isEmpty();
    }

    private DrillState proof(DrillState state, Run run, String id, Instant arrived) {
        Optional<Proof> proof = ports.proofs().of(id);
        String seen = proof.map(p -> p.verdict() + p.reason().map(reason -> " (" + reason + ")").orElse(""))
                .orElse("no proof");
        return switch (proof.map(Proof::verdict).orElse(Proof.Verdict.UNDECIDED)) {
            case PROVEN -> ports.dryRuns()
                    .map(dryRuns -> state.dryRunStarted(dryRuns.start(run.startedAt())))
                    .orElseGet(() -> state.done(settings.boots()));
            case REFUTED, NOT_PROVABLE_HERE -> state.ended(Outcome.FAILED, "Snapshot " + id + " is not proven: " + seen
                    + proof.flatMap(Proof::detail).map(d -> ": " + d).orElse("") + ".");
            case UNDECIDED ->
                waited(state, arrived, PROOF, "a proof of " + id + "; seen: " + seen, "ProveSnapshot's log says why");
        };
    }

    private DrillState steps(DrillState state, Run run, String execution) {
        DryRuns.Progress progress = ports.dryRuns().orElseThrow().progress(execution);
        if (progress.running()) {
            return waited(state, run.startedAt().plus(ARRIVAL).plus(PROOF), DRY_RUN, "dry run " + execution + " to end",
                    "Its history says which step hangs");
        }
        return progress.failure()
                .map(error -> state.ended(Outcome.FAILED,
                        "The dry run of the steps ended with " + error + "; it ran "
                                + progress.steps().stream().map(DryRuns.Step::name).collect(Collectors.joining(", "))
                                + ": " + execution))
                .orElseGet(() -> state.done(settings.boots()));
    }

    private DrillState waited(DrillState state, Instant since, Duration limit, String what, String next) {
        return clock.instant().isBefore(since.plus(limit))
                ? state
                : state.ended(Outcome.FAILED,
                        "Waited " + limit.toMinutes() + " minutes for " + what + ". " + next + ".");
    }

    /** Writes the report. A repetition gives the same answer. */
    public Closed close(DrillState state, Run run, Map<String, String> versions) {
        byte[] stored = ports.reports()
                .read(run.key())
                .orElseGet(() -> ports.reports()
                        .writeOnce(run.key(), ReportCheck.bytes(report(state, run, versions)), "application/json"));
        DrillReport report = parse(stored, run);
        sign(run.key(), stored);
        String page = run.key().replace(".json", ".html");
        sign(page, ports.reports().writeOnce(page, ReportPage.of(stored), "text/html; charset=utf-8"));
        if (report.outcome() == Outcome.FAILED || report.outcome() == Outcome.GOALS_MISSED
                || report.outcome() == Outcome.MET) {
            metrics.publish(List.of(Measure.count("DrillFailed", report.outcome() == Outcome.MET ? 0 : 1)));
        }
        return new Closed(report.outcome(), ports.reports().place(run.key()), report.findings());
    }

    private void sign(String key, byte[] stored) {
        if (ports.reports().read(key + ".sig").isEmpty()) {
            ports.reports()
                    .writeOnce(key + ".sig", ports.signer().sign(ReportCheck.sha256(stored)),
                            "application/octet-stream");
        }
    }

    private DrillReport report(DrillState state, Run run, Map<String, String> versions) {
        List<String> findings = new ArrayList<>();
        state.why().ifPresent(findings::add);
        state.failure().ifPresent(caught -> findings.add("The drill itself failed: " + message(caught)));
        Optional<Manifest> snapshot = state.snapshot()
                .filter(_ -> state.arrivedAt().isPresent())
                .flatMap(ports.store()::committed);
        Optional<Proof> proof = snapshot.flatMap(taken -> ports.proofs().of(taken.id()));
        List<DryRuns.Step> steps = state.dryRun()
                .map(arn -> ports.dryRuns().orElseThrow().progress(arn).steps())
                .orElse(List.of());
        List<StageTime> stages = DrillReport.stages(vault, state, proof, steps);
        Optional<Goals> goals = state.over() && state.outcome().isEmpty() && state.failure().isEmpty()
                ? snapshot.flatMap(taken -> proof.map(
                        made -> DrillReport.goals(vault, state, taken, made, stages, settings.rpo(), settings.rto())))
                : Optional.empty();
        if (vault.failover().isEmpty()) {
            findings.add((vault.activeActive().isPresent() ? "Active-active" : "This stage")
                    + " has no failover, so the drill only took and proved a snapshot.");
        }
        Outcome outcome = state.outcome()
                .orElseGet(() -> goals.map(g -> g.met() ? Outcome.MET : Outcome.GOALS_MISSED).orElse(Outcome.FAILED));
        return new DrillReport(FORMAT, run.name(), vault.vault(), vault.stage(), run.execution(),
                state.requestedBy().orElse("unknown"), run.startedAt(), clock.instant(), outcome, findings, snapshot,
                proof, state.provenBefore(), goals, stages, versions, ports.signer().key(), Map.of()).withSections();
    }

    /** Our own failures never hold a secret. Of other exceptions only the name is shown. */
    private static String message(DrillState.Caught caught) {
        if (!caught.error().startsWith(Failure.class.getName())) {
            return caught.error();
        }
        try {
            JsonNode message = Json.MAPPER.readTree(caught.cause().orElse("")).path("errorMessage");
            return message.isTextual() ? message.asText() : caught.error();
        } catch (JsonProcessingException e) {
            return caught.error();
        }
    }

    private static DrillReport parse(byte[] stored, Run run) {
        try {
            return Json.MAPPER.readValue(stored, DrillReport.class);
        } catch (IOException e) {
            throw new Failure.Terminal("read " + run.key(), "it isn't a report of this version",
                    "Look at the object. A drill writes its report only once", e);
        }
    }

    /**
     * Calls everything that a drill uses, and changes nothing.
     *
     * @return what was seen
     * @throws Failure if something doesn't answer
     */
    public Map<String, String> dryRun() {
        Side serving = ports.ledger().map(ledger -> ledger.state().serving()).orElse(Side.HOME);
        ports.takeSnapshots().tryInvoke(serving);
        ports.reports().read("drills/none");
        ports.signer().publicKey();
        return Map.of("serving", serving.toString(), "provenBefore",
                provenBefore().map(ProvenBefore::id).orElse("none"), "signingKey", ports.signer().key());
    }
}
