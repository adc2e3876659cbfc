package io.vaultdr.proof;

import io.vaultdr.model.Failure;
import io.vaultdr.model.VaultId;
import io.vaultdr.recovery.IsolatedRestore;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proof.Reason;
import io.vaultdr.snapshot.Proof.Verdict;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.RestoreEffects;
import io.vaultdr.snapshot.SnapshotStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.lambda.powertools.metrics.model.MetricUnit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One run of ProveSnapshot. It chooses a snapshot, claims it so that no other run proves it at the same time, and
 * writes the proof. If a run is stopped in the middle, its claim expires and the next run takes over. After three
 * stopped runs, the proof says so.
 */
public record ProofRun(VaultId vault, ProofSettings settings, SnapshotStore store, Proofs proofs, ProofClaims claims,
        Prover prover, VaultMetrics metrics, Sizes sizes) {
    private static final Logger LOG = LoggerFactory.getLogger(ProofRun.class);

    /** How many snapshots a sweep looks at: two days of an hourly schedule. */
    private static final int LOOK_BACK = 48;

    /** A claim is longer than its run by this much, so that no other run begins while this one cleans up. */
    private static final Duration AFTERWARDS = Duration.ofSeconds(30);

    /**
     * The size of the function.
     *
     * @param memoryBytes all of its memory
     * @param ownBytes the memory that it needs itself
     * @param scratchBytes its scratch space
     */
    public record Sizes(long memoryBytes, long ownBytes, long scratchBytes) {}

    /**
     * The result of a run, for the log and the caller.
     *
     * @param outcome the verdict; or {@code ALREADY} (it was tried to the end before), {@code
     *     CLAIMED} (another run is at it), {@code NOTHING} (nothing needs it), {@code GONE} (no manifest),
     * {@code STEPPED_DOWN} (it was taken on a stage without proofs) or {@code REHEARSED}
     */
    public record Report(String outcome, Optional<String> id, Optional<Reason> reason, Optional<String> detail,
            Optional<Proof> proof) {
        private static Report of(String outcome, String id) {
            return new Report(outcome, Optional.of(id), Optional.empty(), Optional.empty(), Optional.empty());
        }

        private static Report of(Proof proof) {
            return new Report(proof.verdict().name(), Optional.of(proof.id()), proof.reason(), proof.detail(),
                    Optional.of(proof));
        }
    }

    /**
     * Runs.
     *
     * @param by names the run, for people
     * @throws Failure where a bucket or Secrets Manager doesn't answer; nothing was decided then
     */
    public Report run(ProofRequest request, String by, Deadline deadline) {
        return switch (request) {
            case ProofRequest.Asked(String id) -> prove(id, true, by, deadline);
            case ProofRequest.Arrived(String id) -> prove(id, false, by, deadline);
            case ProofRequest.Sweep() ->
                unproven().map(id -> prove(id, false, by, deadline)).orElseGet(() -> Report.of("NOTHING", ""));
        };
    }

    /** Does everything except the restore. Throws {@link IsolatedRestore.RestoreException} if it finds a problem. */
    public Report dryRun(Deadline deadline) {
        String outcome = prover.isolated().dryRun(deadline);
        LOG.info("The dry run of programs, key and blank server: {}", outcome);
        return Report.of(outcome, "");
    }

    /** The newest snapshot that needs a proof. None is needed for those older than the newest proven one. */
    private Optional<String> unproven() {
        for (String id : store.newestIds(LOOK_BACK)) {
            Optional<Proof> proof = proofs.of(id);
            if (proof.isEmpty() || !proof.get().last()) {
                return Optional.of(id);
            }
            if (proof.get().proven()) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private Report prove(String id, boolean asked, String by, Deadline deadline) {
        Optional<Proof> before = proofs.of(id);
        if (!asked && before.filter(Proof::last).isPresent()) {
            return Report.of("ALREADY", id);
        }
        Optional<Manifest> snapshot = store.committed(id);
        if (snapshot.isEmpty()) {
            return Report.of("GONE", id);
        }
        if (!asked && !snapshot.get().provable()) {
            return Report.of(Manifest.STEPPED_DOWN, id);
        }
        Optional<ProofClaims.Claim> claim = claims.claim(id, by, deadline.at().plus(AFTERWARDS));
        if (claim.isEmpty()) {
            LOG.info("Snapshot {} is being proven by another run", id);
            return Report.of("CLAIMED", id);
        }
        int attempt = asked ? 1 : before.map(Proof::attempt).orElse(0) + 1;
        try {
            Proof made;
            long scratch = 0;
            if (!asked && claim.get().abandoned() >= Proof.ATTEMPTS) {
                made = stopped(id, claim.get(), deadline);
            } else {
                Prover.Outcome all = prover.prove(snapshot.get(), attempt, deadline);
                made = all.proof();
                scratch = all.peakScratchBytes();
            }
            proofs.write(made);
            publish(made, scratch);
            if (made.proven()) {
                RestoreEffects.sentences(snapshot.get(), made.effects())
                        .forEach(effect -> LOG.info("A restore of {}: {}", id, effect));
            }
            return Report.of(made);
        } finally {
            claims.release(claim.get());
        }
    }

    private Proof stopped(String id, ProofClaims.Claim claim, Deadline deadline) {
        return Proof.bare(id, vault, Verdict.UNDECIDED, Optional.of(Reason.FUNCTION_STOPPED),
                Optional.of(("the function was stopped in the middle %d times: look for its time-out"
                        + " and memory in the log of the runs before this one").formatted(claim.abandoned())),
                deadline.clock().instant(), settings.bucket().region(), Proof.ATTEMPTS);
    }

    private void publish(Proof proof, long scratch) {
        if (proof.proven()) {
            LOG.info("Snapshot {} is proven; administrators get in by {}. {}", proof.id(),
                    proof.wayIn().map(Enum::name).orElse("UNKNOWN"), proof.detail().orElse(""));
        } else {
            LOG.warn("Snapshot {} is not proven: {} {} (attempt {}): {}", proof.id(), proof.verdict(),
                    proof.reason().map(Enum::name).orElse(""), proof.attempt(), proof.detail().orElse(""));
        }
        List<Measure> measures = new ArrayList<>();
        measures.add(Measure.count("ProofMade", proof.proven() ? 1 : 0));
        proof.wayIn().ifPresent(it -> measures.add(Measure.count("NoWayIn", it == Proof.WayIn.NONE ? 1 : 0)));
        measures.add(Measure.count("ProofRefuted", proof.verdict() == Verdict.REFUTED ? 1 : 0));
        boolean open = proof.verdict() == Verdict.UNDECIDED || proof.verdict() == Verdict.NOT_PROVABLE_HERE;
        measures.add(Measure.count("ProofUndecided", open ? 1 : 0));
        measures.add(new Measure("ProofMillis", proof.stages().stream().mapToLong(it -> it.took().toMillis()).sum(),
                MetricUnit.MILLISECONDS));
        proof.peakMemoryBytes()
                .ifPresent(
                        peak -> measures.add(percent("ProofMemoryUse", peak + sizes.ownBytes(), sizes.memoryBytes())));
        if (scratch > 0) {
            measures.add(percent("ProofScratchUse", scratch, sizes.scratchBytes()));
        }
        metrics.publish(measures);
    }

    private static Measure percent(String name, long part, long whole) {
        return new Measure(name, 100.0 * part / Math.max(1, whole), MetricUnit.PERCENT);
    }
}
