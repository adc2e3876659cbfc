package io.vaultdr.backup;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.SealKeys;
import io.vaultdr.snapshot.Serving;
import io.vaultdr.snapshot.SnapshotStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.lambda.powertools.metrics.model.MetricUnit;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes every minute how old the newest checked and the newest proven snapshot in this region are, and which copies
 * are missing. A function of its own does this, because a snapshot function that died can't report it. All buckets are
 * asked at once, within {@link #LIMIT}. An unknown age isn't published, and the alarms treat missing data as a breach.
 *
 * @param region the region of the bucket whose ages are published
 * @param stores every bucket of the vault
 * @param proofs the proofs in the same buckets; none below the stage {@code proven}
 * @param sealKey asks for the state of the key that opens the snapshots; empty if that is no KMS key
 * @param every how often a snapshot is taken
 * @param serving asks the ledger; throws {@link Failure} if it can't be read
 */
public record Freshness(String region, List<? extends SnapshotStore> stores, List<? extends Proofs> proofs,
        Optional<Supplier<SealKeys.State>> sealKey, Duration every, MissingCopies.CopyRules copyRules,
        Supplier<Serving> serving, Clock clock, VaultMetrics metrics) {
    private static final Logger LOG = LoggerFactory.getLogger(Freshness.class);

    /** Less than half of the function's time-out, so that a cold start and the publishing fit in too. */
    static final Duration LIMIT = Duration.ofSeconds(20);

    /** Shorter, because choosing the newest proven snapshot waits for the ledger. */
    private static final Duration LEDGER_LIMIT = Duration.ofSeconds(8);

    /** How many of the newest manifests and proofs are read. */
    private static final int READ = 10;

    /** A proof is copied by the second run after it, at the latest. */
    private static final Duration COPYING = Duration.ofMinutes(15);

    /**
     * The result of a check.
     *
     * @param newest the newest snapshot that a failover would choose by itself, in this region
     * @param age its age; empty if there is none, or the bucket can't be read
     * @param takenAge the age of the newest snapshot anywhere, whatever its lineage
     * @param proven the newest proven one that a failover would choose, in this region
     * @param provenAge its age
     * @param copiesMissing snapshots that one bucket has and another hasn't
     * @param copiesDiffering those, and snapshots whose manifests differ or whose proof is missing
     * @param bucketsUnreadable buckets that gave no answer
     * @param ledgerUnreadable whether the ledger gave no answer
     * @param lineageUnknown whether the newest snapshot here was taken without the ledger
     * @param sealKey the seal key's state, where it is asked for
     */
    public record Report(Optional<String> newest, Optional<Duration> age, Optional<Duration> takenAge,
            Optional<String> proven, Optional<Duration> provenAge, int copiesMissing, int copiesDiffering,
            int bucketsUnreadable, boolean ledgerUnreadable, boolean lineageUnknown, Optional<SealKeys.State> sealKey) {
        /** Whether anything but the ages and the key is wrong. */
        public boolean degraded() {
            return copiesDiffering > 0 || bucketsUnreadable > 0 || ledgerUnreadable || lineageUnknown;
        }
    }

    /**
     * The newest snapshots of one bucket, newest first; empty if it didn't answer.
     *
     * @param ids of {@link MissingCopies#COMPARED} snapshots
     * @param manifests of the newest of them
     * @param proofs of the newest of them, those that have one
     * @param proven the newest proven snapshot of the serving lineage
     */
    record BucketState(SnapshotStore store, Optional<List<String>> ids, Optional<List<Manifest>> manifests,
            Optional<Map<String, Proof>> proofs, Optional<Manifest> proven) {}

    private record Proven(Map<String, Proof> proofs, Optional<Manifest> newest) {}

    /** Checks, publishes the result and returns it. */
    public Report check() {
        CompletableFuture<Optional<Epoch>> lineage = Parallel.within(LEDGER_LIMIT, "which side serves",
                () -> serving.get().lineage());
        Optional<CompletableFuture<Optional<SealKeys.State>>> key = sealKey
                .map(ask -> Parallel.within(LIMIT, "the seal key's state", ask));
        List<BucketState> seen = Parallel.each(stores, store -> read(store, lineage));
        Report report = judge(seen, lineage.join(), key.map(it -> it.join().orElse(SealKeys.State.UNREACHABLE)),
                clock.instant());
        metrics.publish(measures(report));
        return report;
    }

    private BucketState read(SnapshotStore store, CompletableFuture<Optional<Epoch>> lineage) {
        String in = " in " + store.region();
        CompletableFuture<Optional<List<String>>> ids = Parallel.within(LIMIT, "the newest snapshots" + in,
                () -> store.newestIds(MissingCopies.COMPARED));
        CompletableFuture<Optional<List<Manifest>>> manifests = Parallel.within(LIMIT, "the manifests" + in,
                () -> manifests(store, ids.join()));
        Optional<Proven> proven = proofs.stream()
                .filter(it -> it.region().equals(store.region()))
                .findFirst()
                .flatMap(
                        it -> Parallel
                                .within(LIMIT, "the proofs" + in,
                                        () -> proven(store, it, ids.join().orElse(List.of()), lineage.join()))
                                .join());
        return new BucketState(store, ids.join(), manifests.join(), proven.map(Proven::proofs),
                proven.flatMap(Proven::newest));
    }

    private static List<Manifest> manifests(SnapshotStore store, Optional<List<String>> ids) {
        List<String> listed = ids.orElseThrow(() -> new Failure.Retryable("read manifests in " + store.region(),
                "they could not be listed", "The next minute tries again"));
        // One that is gone was deleted between the listing and now.
        return Parallel.each(listed.stream().limit(READ).toList(), store::committed)
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** Reads the newest proofs at once. If none of them is proven, reads older ones one by one. */
    private static Proven proven(SnapshotStore store, Proofs proofs, List<String> ids, Optional<Epoch> lineage) {
        Map<String, Proof> newest = new LinkedHashMap<>();
        Parallel.each(ids.stream().limit(READ).toList(), proofs::of)
                .forEach(found -> found.ifPresent(proof -> newest.put(proof.id(), proof)));
        return new Proven(newest, Stream
                .concat(newest.values().stream(), ids.stream().skip(READ).map(proofs::of).flatMap(Optional::stream))
                .filter(Proof::proven)
                .map(proof -> store.committed(proof.id()))
                .flatMap(Optional::stream)
                .filter(manifest -> chosen(manifest, lineage))
                .findFirst());
    }

    /** Whether a failover would choose it by itself. If the ledger can't be read, any known lineage counts. */
    private static boolean chosen(Manifest manifest, Optional<Epoch> lineage) {
        return manifest.lineage().isPresent() && (lineage.isEmpty() || lineage.equals(manifest.lineage()));
    }

    /** Compares the buckets. */
    private Report judge(List<BucketState> seen, Optional<Epoch> lineage, Optional<SealKeys.State> key, Instant now) {
        Optional<BucketState> here = seen.stream().filter(one -> one.store().region().equals(region)).findFirst();
        List<Manifest> manifests = here.flatMap(BucketState::manifests).orElse(List.of());
        Optional<Manifest> newest = manifests.stream().filter(manifest -> chosen(manifest, lineage)).findFirst();
        Optional<Manifest> proven = here.flatMap(BucketState::proven);
        int missing = MissingCopies
                .compare(seen.stream().map(BucketState::store).toList(), seen.stream().map(BucketState::ids).toList(),
                        copyRules)
                .size();
        return new Report(newest.map(Manifest::id), age(newest, now),
                age(seen.stream()
                        .flatMap(one -> one.manifests().stream())
                        .flatMap(List::stream)
                        .max(Comparator.comparing(Manifest::takenAt)), now),
                proven.map(Manifest::id), age(proven, now), missing,
                missing + differing(seen) + proofsMissing(seen, now),
                (int) seen.stream().filter(one -> one.manifests().isEmpty()).count(), lineage.isEmpty(),
                !manifests.isEmpty() && manifests.getFirst().lineage().isEmpty(), key);
    }

    private static Optional<Duration> age(Optional<Manifest> manifest, Instant now) {
        return manifest.map(it -> Duration.between(it.takenAt(), now));
    }

    /** The number of snapshots whose manifests differ between buckets. */
    private static int differing(List<BucketState> seen) {
        Map<String, Set<String>> hashes = seen.stream()
                .flatMap(one -> one.manifests().stream())
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(Manifest::id, Collectors.mapping(Manifest::sha256, Collectors.toSet())));
        hashes.values().removeIf(all -> all.size() == 1);
        hashes.keySet().forEach(id -> LOG.warn("Snapshot {} differs between its buckets", id));
        return hashes.size();
    }

    /** The number of proofs that should have been copied to another bucket by now. */
    private int proofsMissing(List<BucketState> seen, Instant now) {
        Instant copied = now.minus(every.multipliedBy(2)).minus(COPYING);
        int missing = 0;
        for (BucketState has : seen) {
            for (Proof proof : has.proofs().orElse(Map.of()).values()) {
                for (BucketState other : seen) {
                    boolean lacks = !copyRules.elsewhere().contains(other.store().region())
                            && other.proofs().filter(all -> !all.containsKey(proof.id())).isPresent()
                            && other.ids()
                                    .filter(ids -> ids.stream().limit(READ).toList().contains(proof.id()))
                                    .isPresent();
                    if (lacks && proof.madeAt().isBefore(copied)) {
                        LOG.warn("The proof of {} is missing in {}", proof.id(), other.store().region());
                        missing++;
                    }
                }
            }
        }
        return missing;
    }

    private static List<Measure> measures(Report report) {
        List<Measure> all = new ArrayList<>();
        seconds(all, "SnapshotAgeSeconds", report.age());
        seconds(all, "SnapshotTakenAgeSeconds", report.takenAge());
        seconds(all, "ProvenAgeSeconds", report.provenAge());
        all.add(Measure.count("SnapshotCopiesMissing", report.copiesMissing()));
        all.add(Measure.count("CopiesDiffering", report.copiesDiffering()));
        all.add(Measure.count("SnapshotBucketsUnreadable", report.bucketsUnreadable()));
        all.add(Measure.count("LedgerUnreadable", report.ledgerUnreadable() ? 1 : 0));
        all.add(Measure.count("SnapshotDegraded", report.degraded() ? 1 : 0));
        report.sealKey()
                .ifPresent(state -> all.add(Measure.count("SealKeyUsable", state == SealKeys.State.USABLE ? 1 : 0)));
        return all;
    }

    private static void seconds(List<Measure> all, String name, Optional<Duration> age) {
        age.ifPresent(it -> all.add(new Measure(name, it.toMillis() / 1e3, MetricUnit.SECONDS)));
    }
}
