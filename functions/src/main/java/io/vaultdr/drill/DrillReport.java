package io.vaultdr.drill;

import io.vaultdr.drill.DrillState.Outcome;
import io.vaultdr.drill.DrillState.ProvenBefore;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The report of a drill, for auditors. It is stored as JSON, signed and with object lock. {@code docs/drill.md} says
 * what it proves and what it doesn't.
 *
 * @param format the format's version, 1
 * @param drill the drill's name: when it began, and its execution's name
 * @param execution the execution's ARN, by which CloudTrail knows who really started it
 * @param requestedBy who started it, as they said
 * @param stage the vault's stage
 * @param findings what went wrong and what readers have to know, a sentence each
 * @param snapshot the manifest of the drill's snapshot
 * @param proof the proof of that snapshot
 * @param goals the goals and the measured times; absent if the drill failed
 * @param stages in order of time
 * @param versions the versions of the software that made the report
 * @param signingKey the ARN of the KMS key that signs the report
 * @param sections the SHA-256 of each top-level field, as compact JSON with sorted keys; it shows which part of a
 * report was changed
 */
public record DrillReport(int format, String drill, VaultId vault, Stage stage, String execution, String requestedBy,
        Instant startedAt, Instant endedAt, Outcome outcome, List<String> findings, Optional<Manifest> snapshot,
        Optional<Proof> proof, Optional<ProvenBefore> provenBefore, Optional<Goals> goals, List<StageTime> stages,
        Map<String, String> versions, String signingKey, Map<String, String> sections) {

    /** The steps that clients wait for. Others run in parallel, or only when a person is asked. */
    private static final Set<String> WAITED_FOR = Set.of("Judge", "Fence", "Promote", "Verify", "RedirectTraffic");

    /** Those that the drill's own cluster ran for real. */
    private static final Set<String> BOOTED = Set.of("Promote", "Verify");

    /** Where a stage's time comes from. */
    public enum Basis {
        MEASURED,
        /** It is a configured value. */
        MODELLED
    }

    /**
     * How long a stage took.
     *
     * @param startedAt empty if it is modelled
     * @param inRto whether clients would have waited for it
     */
    public record StageTime(String name, Optional<Instant> startedAt, Duration took, Basis basis, boolean inRto) {
        /** A measured stage that clients would have waited for. */
        static StageTime measured(String name, Instant began, Duration took) {
            return new StageTime(name, Optional.of(began), took, Basis.MEASURED, true);
        }

        private StageTime beside() {
            return new StageTime(name, startedAt, took, basis, false);
        }
    }

    /**
     * A goal and the measured time.
     *
     * @param how what the measured time consists of
     */
    public record Goal(Duration goal, Duration measured, boolean met, String how) {}

    public record Goals(Goal rpo, Goal rto) {
        boolean met() {
            return rpo.met() && rto.met();
        }
    }

    /**
     * The stages of a drill, as far as it got.
     *
     * @param dryRun the steps of the dry run
     */
    static List<StageTime> stages(VaultSettings vault, DrillState state, Optional<Proof> proof,
            List<DryRuns.Step> dryRun) {
        List<StageTime> stages = new ArrayList<>();
        boolean booted = !state.booted().isEmpty();
        state.arrivedAt()
                .ifPresent(arrived -> stages
                        .add(measured("take the snapshot", state.invokedAt().orElse(arrived), arrived, false)));
        proof.ifPresent(made -> {
            Instant at = began(made);
            state.arrivedAt()
                    .filter(at::isAfter)
                    .ifPresent(arrived -> stages.add(measured("wait for the proof to begin", arrived, at, false)));
            Instant next = at;
            for (Proof.StageTime stage : made.stages()) {
                stages.add(measured("prove: " + stage.name(), next, next.plus(stage.took()), !booted));
                next = next.plus(stage.took());
            }
        });
        if (vault.failover().isPresent()) {
            stages.add(new StageTime("detect: a window of slots and the one that completes it", Optional.empty(),
                    vault.slots().window().plus(vault.slot()), Basis.MODELLED, true));
        }
        List<DryRuns.Step> waitedFor = dryRun.stream()
                .filter(step -> WAITED_FOR.contains(step.name()))
                .filter(step -> !(booted && BOOTED.contains(step.name())))
                .toList();
        for (DryRuns.Step step : dryRun) {
            stages.add(measured("dry run: " + step.name(), step.enteredAt(), step.exitedAt(),
                    waitedFor.contains(step) && waitedFor.stream().noneMatch(step::isBesideLonger)));
        }
        for (StageTime stage : state.booted()) {
            stages.add(ClusterDrill.WAITED_FOR.contains(stage.name()) ? stage : stage.beside());
        }
        return stages;
    }

    private static Instant began(Proof proof) {
        return proof.madeAt()
                .minus(proof.stages().stream().map(Proof.StageTime::took).reduce(Duration.ZERO, Duration::plus));
    }

    private static StageTime measured(String name, Instant from, Instant to, boolean inRto) {
        Duration took = Duration.between(from, to);
        return new StageTime(name, Optional.of(from), took.isNegative() ? Duration.ZERO : took, Basis.MEASURED, inRto);
    }

    /**
     * Compares a complete drill with its goals.
     *
     * @param rpo how old the newest proven snapshot may be
     * @param rto how long clients may wait
     */
    static Goals goals(VaultSettings vault, DrillState state, Manifest snapshot, Proof proof, List<StageTime> stages,
            Duration rpo, Duration rto) {
        Duration lag = Duration.between(snapshot.takenAt(), proof.madeAt());
        Duration worst = vault.snapshotEvery().plus(lag);
        Optional<Duration> before = state.provenBefore()
                .flatMap(proven -> state.invokedAt().map(at -> Duration.between(proven.takenAt(), at)));
        Duration age = before.filter(a -> a.compareTo(worst) > 0).orElse(worst);
        Duration chain = stages.stream()
                .filter(StageTime::inRto)
                .map(StageTime::took)
                .reduce(Duration.ZERO, Duration::plus);
        return new Goals(
                new Goal(rpo, age, age.compareTo(rpo) <= 0,
                        "the greater of two: the schedule's interval and the " + lag.toSeconds()
                                + " s from taking to proven, which is the newest proven snapshot's"
                                + " age at the worst moment; and its age when the drill began"
                                + before.map(a -> ", " + a.toSeconds() + " s").orElse(", when there was none")),
                new Goal(rto, chain, chain.compareTo(rto) <= 0,
                        !state.booted().isEmpty()
                                ? "detection (modelled), the dry run of Judge, Fence and"
                                        + " RedirectTraffic, and the real promotion into a cluster"
                                        + " of the drill's own; a person's answer and the resolvers' caches come on top"
                                : vault.failover().isPresent()
                                        ? "detection (modelled), the proof's restore and the dry"
                                                + " run of each step that clients wait for; a"
                                                + " person's answer, the steps' last calls and the"
                                                + " resolvers' caches come on top"
                                : "the proof's restore alone: on this stage a person"
                                        + " restores, and what that person does comes on top"));
    }

    /** The same report, with the hashes of all its other fields. */
    DrillReport withSections() {
        return new DrillReport(format, drill, vault, stage, execution, requestedBy, startedAt, endedAt, outcome,
                findings, snapshot, proof, provenBefore, goals, stages, versions, signingKey,
                ReportCheck.sections(Json.MAPPER.valueToTree(this)));
    }
}
