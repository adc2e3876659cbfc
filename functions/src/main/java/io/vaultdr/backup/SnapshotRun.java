package io.vaultdr.backup;

import io.vaultdr.backup.SnapshotTaker.Taken;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Serving;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.lambda.powertools.metrics.model.MetricUnit;

/**
 * One scheduled run. It takes a snapshot if this region's side serves, and then makes missing copies of earlier ones.
 *
 * @param side the side whose cluster is in this region
 * @param serving asks the ledger; throws {@link Failure} if it can't be read
 */
public record SnapshotRun(Side side, Supplier<Serving> serving, SnapshotTaker taker, MissingCopies copies,
        VaultMetrics metrics) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRun.class);

    /**
     * The result of a run, for the log and the caller.
     *
     * @param outcome {@code COMMITTED}, {@code ALREADY} (another run took this minute's) or {@code NOT_SERVING}
     * @param degraded one sentence for each thing that is missing
     */
    public record Report(String outcome, Optional<String> id, Optional<Long> index, Optional<Long> bytes,
            List<String> regions, List<String> degraded) {}

    /**
     * Takes the snapshot of the minute {@code scheduled}.
     *
     * @throws Failure if no bucket has the snapshot
     */
    public Report run(Instant scheduled, Deadline deadline) {
        Instant start = deadline.clock().instant();
        Optional<Epoch> lineage = Optional.empty();
        try {
            Serving now = serving.get();
            if (now.side() != side) {
                LOG.info("Nothing is taken here: {} serves, this is {}", now.side(), side);
                return new Report("NOT_SERVING", Optional.empty(), Optional.empty(), Optional.empty(), List.of(),
                        List.of());
            }
            lineage = Optional.of(now.lineage());
        } catch (Failure e) {
            LOG.warn("The snapshot is taken without the ledger: {}", e.getMessage());
        }
        try {
            Report report = taken(scheduled, lineage, deadline);
            report.degraded().forEach(what -> LOG.warn("The snapshot is degraded: {}", what));
            List<Measure> measures = new ArrayList<>();
            measures.add(Measure.count("SnapshotTaken", report.bytes().isPresent() ? 1 : 0));
            measures.add(Measure.count("SnapshotDegraded", report.degraded().isEmpty() ? 0 : 1));
            report.bytes().ifPresent(bytes -> measures.add(new Measure("SnapshotBytes", bytes, MetricUnit.BYTES)));
            measures.add(new Measure("SnapshotMillis", deadline.clock().instant().toEpochMilli() - start.toEpochMilli(),
                    MetricUnit.MILLISECONDS));
            metrics.publish(measures);
            return report;
        } catch (Failure e) {
            metrics.publish(List.of(Measure.count("SnapshotFailed", 1)));
            throw e;
        }
    }

    private Report taken(Instant scheduled, Optional<Epoch> lineage, Deadline deadline) {
        Taken taken = taker.take(scheduled, lineage, deadline);
        List<String> uncopied = copies.copy(deadline);
        return switch (taken) {
            case Taken.Committed(Manifest manifest, long bytes, List<String> regions, List<String> degraded) -> {
                LOG.info("Snapshot {} is committed: {} bytes, index {}, in {}", manifest.id(), bytes, manifest.index(),
                        regions);
                yield new Report("COMMITTED", Optional.of(manifest.id()), Optional.of(manifest.index()),
                        Optional.of(bytes), regions, joined(degraded, uncopied));
            }
            case Taken.Already(String id, List<String> degraded) -> {
                LOG.info("Snapshot {} was taken by another run", id);
                yield new Report("ALREADY", Optional.of(id), Optional.empty(), Optional.empty(), List.of(),
                        joined(degraded, uncopied));
            }
        };
    }

    private static List<String> joined(List<String> degraded, List<String> uncopied) {
        return Stream.concat(degraded.stream(), uncopied.stream()).toList();
    }
}
