package io.vaultdr.retention;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.retention.Inventory.Copy;
import io.vaultdr.retention.Inventory.Orphans;
import io.vaultdr.retention.Inventory.Snapshot;
import io.vaultdr.retention.ObjectVersions.Version;
import io.vaultdr.retention.Retention.Action;
import io.vaultdr.retention.Retention.Decision;
import io.vaultdr.retention.Retention.Hold;
import io.vaultdr.retention.Retention.Rule;
import io.vaultdr.retention.Retention.Stored;
import io.vaultdr.retention.ShrinkGuard.Acceptance;
import io.vaultdr.retention.ShrinkGuard.Freeze;
import io.vaultdr.retention.ShrinkGuard.Sample;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.snapshot.Serving;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the plan of {@link Retention} to all buckets of a vault, or to those of its own account, unless
 * {@link ShrinkGuard} stops it.
 *
 * <p>
 * Each decision applies to all buckets; otherwise a bucket would copy deleted snapshots back from another. So nothing
 * is deleted while a bucket doesn't answer or the serving lineage isn't known. A hold on any version in any bucket
 * keeps the whole snapshot.
 *
 * <p>
 * For each snapshot the manifests are deleted first, then proofs and claims, then archives. If a run is killed in
 * between, the rest is no snapshot any more, and a run a day later deletes it. If the time isn't enough, the next run
 * continues.
 *
 * @param turn whether this function deletes while that side serves
 * @param serving asks the ledger; throws {@link Failure} where it can't be read
 * @param proofs whether this vault's snapshots are proven
 * @param buckets every bucket of the vault, or of its account
 */
public record RetentionRun(Predicate<Side> turn, Supplier<Serving> serving, boolean proofs, RetentionSettings settings,
        List<? extends ObjectVersions> buckets, VaultMetrics metrics) {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionRun.class);

    /** How many snapshots are deleted together: first all their manifests, then their proofs, then their archives. */
    private static final int TOGETHER = 250;

    private static final int WIDTH = 32;

    /** A younger archive without a manifest may still be uploading. */
    private static final Duration UNDER_WAY = Duration.ofDays(1);

    /** A report lists this many of each kind and counts the rest. */
    private static final int LISTED = 1000;

    private static final Duration WORTHWHILE = Duration.ofSeconds(15);

    /** The result of a run. */
    public enum Result {
        /** Everything that should be deleted was deleted. */
        DONE,
        /** Nothing was changed, as requested. */
        DRY_RUN,
        /** There wasn't enough time, or S3 refused something. The next run continues. */
        UNFINISHED,
        /** Snapshots shrank suspiciously. Nothing is deleted until a person accepts it. */
        FROZEN,
        /** The other side serves, so its function deletes. */
        NOT_SERVING,
        /** A bucket or the ledger doesn't answer. Nothing is deleted. */
        HELD
    }

    /**
     * What a run did, for the log and the caller.
     *
     * @param rules how many snapshots each rule decided
     * @param deleted the first thousand snapshots that were deleted, or would be in a dry run
     * @param archived the first thousand snapshots that were tagged for the colder class, or would be
     * @param swept how many objects without a snapshot were deleted, or would be
     * @param freeze why nothing is deleted
     * @param problems one sentence for each thing that wasn't done
     */
    public record Report(Result result, int snapshots, Map<Rule, Integer> rules, int deletedCount,
            List<ChangedSnapshot> deleted, int archivedCount, List<ChangedSnapshot> archived, int swept,
            Optional<Freeze> freeze, List<String> problems) {}

    /** A snapshot that is deleted or archived, and why. */
    public record ChangedSnapshot(String id, Instant takenAt, Rule rule) {}

    /** What was read from the buckets and the ledger. */
    private record State(Epoch lineage, List<Optional<Freeze>> frozen, List<Optional<Acceptance>> accepted,
            List<Boolean> lockable, Inventory inventory) {
        /** The newest acceptance in any bucket. */
        private Optional<Acceptance> acceptance() {
            return newest(accepted);
        }

        private Optional<Freeze> freeze(Instant now) {
            return frozen.stream()
                    .flatMap(Optional::stream)
                    .filter(it -> acceptance().filter(newest -> newest.covers(it)).isEmpty())
                    .findFirst()
                    .or(() -> ShrinkGuard.look(
                            inventory.snapshots().stream().map(s -> Sample.of(s.manifest(), s.proof())).toList(),
                            acceptance(), now));
        }
    }

    /** Without a {@code lineage}, that of the newest snapshot counts. */
    private State read(Optional<Epoch> lineage) {
        Inventory inventory = Inventory.of(buckets);
        return new State(lineage.orElseGet(inventory::lineage), Parallel.each(buckets, ObjectVersions::frozen),
                Parallel.each(buckets, ObjectVersions::accepted), Parallel.each(buckets, ObjectVersions::lockable),
                inventory);
    }

    /**
     * What would happen to each snapshot.
     *
     * @param freeze why nothing is deleted; the decisions apply when a person has accepted it
     * @param lineage the lineage that serves
     * @param ledger why the ledger couldn't be read; nothing is deleted meanwhile
     */
    public record Plan(Inventory inventory, List<Decision> decisions, Optional<Freeze> freeze, Epoch lineage,
            Optional<Failure> ledger) {}

    /**
     * Plans without changing anything.
     *
     * @throws Failure where a bucket doesn't answer
     */
    public Plan plan(Deadline deadline) {
        Optional<Epoch> lineage = Optional.empty();
        Optional<Failure> ledger = Optional.empty();
        try {
            lineage = Optional.of(serving.get().lineage());
        } catch (Failure e) {
            ledger = Optional.of(e);
        }
        State seen = read(lineage);
        Work work = new Work(seen, deadline);
        return new Plan(seen.inventory(), work.plan, seen.freeze(work.now), seen.lineage(), ledger);
    }

    /**
     * Plans, and applies the plan unless {@code dryRun}.
     *
     * @throws Failure in a dry run, if a bucket or the ledger doesn't answer. Other runs return {@link Result#HELD}
     */
    public Report run(boolean dryRun, Deadline deadline) {
        State seen;
        try {
            Serving now = serving.get();
            if (!dryRun && !turn.test(now.side())) {
                LOG.info("Nothing is deleted from here: {} serves", now.side());
                return ended(Result.NOT_SERVING, List.of());
            }
            seen = read(Optional.of(now.lineage()));
        } catch (Failure e) {
            if (dryRun) {
                throw e;
            }
            LOG.warn("Nothing is deleted: {}", e.getMessage());
            return ended(Result.HELD, List.of(String.valueOf(e.getMessage())));
        }
        Work work = new Work(seen, deadline);
        Optional<Freeze> freeze = seen.freeze(work.now);
        if (dryRun) {
            return work.report(freeze.isPresent() ? Result.FROZEN : Result.DRY_RUN, freeze);
        }
        if (freeze.isPresent()) {
            work.freeze(freeze.get());
            LOG.error("Nothing is deleted until a person accepts it: {}", freeze.get().falls());
            metrics.publish(List.of(Measure.count("RetentionFrozen", 1), Measure.count("RetentionDeleted", 0)));
            return work.report(Result.FROZEN, freeze);
        }
        work.copyAcceptance();
        work.carryOut();
        Report report = work.report(work.problems.isEmpty() ? Result.DONE : Result.UNFINISHED, freeze);
        report.problems().forEach(what -> LOG.warn("Retention is unfinished: {}", what));
        LOG.info("Retention: {} of {} snapshots deleted, {} marked for the archive, {} objects swept",
                report.deletedCount(), report.snapshots(), report.archivedCount(), report.swept());
        metrics.publish(
                List.of(Measure.count("RetentionFrozen", 0), Measure.count("RetentionDeleted", report.deletedCount()),
                        Measure.count("RetentionProblems", report.problems().size())));
        return report;
    }

    private static Report ended(Result result, List<String> problems) {
        return new Report(result, 0, Map.of(), 0, List.of(), 0, List.of(), 0, Optional.empty(), problems);
    }

    private static Optional<Acceptance> newest(List<Optional<Acceptance>> accepted) {
        return accepted.stream().flatMap(Optional::stream).max(Comparator.comparing(Acceptance::at));
    }

    /**
     * Records that a person accepts the drop that froze this vault, and ends the freeze. Writes the acceptance to every
     * bucket first, and then removes the freezes. If that is interrupted, the next run removes them.
     *
     * @return the acceptance; empty if nothing is frozen
     * @throws Failure where a bucket doesn't answer
     */
    public Optional<Acceptance> accept(String by, String reason, Instant now) {
        Optional<Acceptance> before = newest(Parallel.each(buckets, ObjectVersions::accepted));
        Optional<Freeze> freeze = Parallel.each(buckets, ObjectVersions::frozen)
                .stream()
                .flatMap(Optional::stream)
                .filter(it -> before.filter(newest -> newest.covers(it)).isEmpty())
                .max(Comparator.comparing(it -> it.sample().takenAt()));
        Optional<Acceptance> acceptance = freeze.map(it -> new Acceptance(now, by, reason, it.sample()));
        acceptance.ifPresent(it -> {
            buckets.forEach(bucket -> bucket.accept(it));
            buckets.forEach(ObjectVersions::unfreeze);
            LOG.warn("{} accepted that snapshots fell ({}): {}", by, it.baseline().id(), reason);
        });
        return acceptance;
    }

    /** One run's plan and its results. */
    private final class Work {
        private final State seen;
        private final Inventory inventory;
        private final Deadline deadline;
        private final Instant now;
        private final List<Decision> plan;
        private final List<Orphans> loose;
        private final Map<String, Snapshot> byId;
        private final List<String> problems = Collections.synchronizedList(new ArrayList<>());
        private final Set<String> done = new HashSet<>();
        private int swept;
        private boolean carriedOut;

        Work(State seen, Deadline deadline) {
            this.seen = seen;
            this.inventory = seen.inventory();
            this.deadline = deadline;
            this.now = deadline.clock().instant();
            this.byId = inventory.snapshots()
                    .stream()
                    .collect(Collectors.toMap(s -> s.manifest().id(), Function.identity()));
            List<Decision> withoutHolds = plan(inventory.snapshots().stream().map(Snapshot::stored).toList());
            this.plan = plan(Parallel.each(withoutHolds, WIDTH, this::withHold));
            this.loose = inventory.loose()
                    .stream()
                    .filter(it -> it.before(now.minus(UNDER_WAY)))
                    .filter(it -> holds(it.bucket(), it.versions().stream()).isEmpty())
                    .toList();
        }

        private List<Decision> plan(List<Stored> stored) {
            return Retention.plan(stored, seen.lineage(), proofs, now, settings);
        }

        /** Reads the hold of a snapshot only if it would be deleted. */
        private Stored withHold(Decision decision) {
            Stored stored = decision.snapshot();
            if (decision.action() != Action.DELETE) {
                return stored;
            }
            return snapshot(stored.id()).copies()
                    .stream()
                    .flatMap(copy -> holds(copy.bucket(), copy.all()).stream())
                    .max(Comparator.naturalOrder())
                    .map(stored::held)
                    .orElse(stored);
        }

        private Optional<Hold> holds(ObjectVersions bucket, Stream<Version> versions) {
            return seen.lockable().get(buckets.indexOf(bucket))
                    ? versions.filter(version -> !version.marker())
                            .map(version -> bucket.hold(version, now))
                            .flatMap(Optional::stream)
                            .max(Comparator.naturalOrder())
                    : Optional.empty();
        }

        private Snapshot snapshot(String id) {
            return Objects.requireNonNull(byId.get(id));
        }

        /** Writes the freeze to every bucket that lacks it. */
        private void freeze(Freeze freeze) {
            for (int i = 0; i < buckets.size(); i++) {
                ObjectVersions bucket = buckets.get(i);
                if (seen.frozen().get(i).isEmpty()) {
                    attempt("freeze " + bucket.region(), () -> bucket.freeze(freeze));
                }
            }
        }

        /** Copies the newest acceptance to every bucket, and ends the freezes that it covers. */
        private void copyAcceptance() {
            Optional<Acceptance> acceptance = seen.acceptance();
            for (int i = 0; i < buckets.size(); i++) {
                ObjectVersions bucket = buckets.get(i);
                if (!seen.accepted().get(i).equals(acceptance)) {
                    acceptance.ifPresent(it -> attempt("accept in " + bucket.region(), () -> bucket.accept(it)));
                }
                if (seen.frozen().get(i).isPresent()) {
                    attempt("end the freeze of " + bucket.region(), bucket::unfreeze);
                }
            }
        }

        private void carryOut() {
            carriedOut = true;
            List<Snapshot> toDelete = decided(Action.DELETE).map(this::snapshot).toList();
            for (int from = 0; from < toDelete.size() && timeFor("delete"); from += TOGETHER) {
                delete(toDelete.subList(from, Math.min(toDelete.size(), from + TOGETHER)));
            }
            if (timeFor("mark for the archive")) {
                archive();
            }
            for (int i = 0; i < buckets.size() && timeFor("sweep"); i++) {
                ObjectVersions bucket = buckets.get(i);
                List<Version> versions = loose.stream()
                        .filter(it -> it.bucket().equals(bucket))
                        .flatMap(it -> it.versions().stream())
                        .toList();
                swept += versions.size() - refused(bucket, versions).size();
            }
        }

        private boolean timeFor(String what) {
            boolean enough = deadline.left().compareTo(WORTHWHILE) > 0;
            if (!enough) {
                problems.add("no time left to " + what + " the rest; the next run goes on");
            }
            return enough;
        }

        private Stream<String> decided(Action action) {
            return plan.stream()
                    .filter(decision -> decision.action() == action)
                    .map(decision -> decision.snapshot().id());
        }

        /** Deletes the manifests first, so that the rest is no snapshot any more. */
        private void delete(List<Snapshot> together) {
            List<Snapshot> left = without(together, Copy::manifests);
            left = without(left, Copy::proofs);
            left = without(left, Copy::archives);
            left.forEach(snapshot -> done.add(snapshot.manifest().id()));
        }

        /** Deletes one kind of object in all buckets at once. Returns the snapshots for which S3 refused nothing. */
        private List<Snapshot> without(List<Snapshot> snapshots, Function<Copy, List<Version>> part) {
            Set<Version> refused = Parallel
                    .each(buckets,
                            bucket -> refused(bucket,
                                    snapshots.stream().flatMap(s -> versions(s, bucket, part)).toList()))
                    .stream()
                    .flatMap(Set::stream)
                    .collect(Collectors.toSet());
            return snapshots.stream()
                    .filter(snapshot -> snapshot.copies()
                            .stream()
                            .flatMap(copy -> part.apply(copy).stream())
                            .noneMatch(refused::contains))
                    .toList();
        }

        private static Stream<Version> versions(Snapshot snapshot, ObjectVersions bucket,
                Function<Copy, List<Version>> part) {
            return snapshot.copies()
                    .stream()
                    .filter(copy -> copy.bucket().equals(bucket))
                    .flatMap(copy -> part.apply(copy).stream());
        }

        private Set<Version> refused(ObjectVersions bucket, List<Version> versions) {
            try {
                Map<Version, String> refused = bucket.delete(versions);
                refused.forEach((version, why) -> problems
                        .add(version.key() + " in " + bucket.region() + " was not deleted: " + why));
                return refused.keySet();
            } catch (Failure e) {
                problems.add("nothing deleted in " + bucket.region() + ": " + e.getMessage());
                // Some may have been deleted. The next run lists them again.
                return new HashSet<>(versions);
            }
        }

        private void archive() {
            List<String> ids = decided(Action.ARCHIVE).toList();
            Parallel.each(ids, WIDTH, id -> {
                Snapshot snapshot = snapshot(id);
                for (Copy copy : snapshot.copies()) {
                    if (copy.archive(snapshot.manifest())
                            .filter(it -> it.storageClass().equals(ObjectVersions.STANDARD))
                            .isPresent()) {
                        attempt("mark " + id + " in " + copy.bucket().region(),
                                () -> copy.bucket().archive(snapshot.manifest().archiveKey()));
                    }
                }
                return id;
            }).forEach(done::add);
        }

        private void attempt(String what, Runnable call) {
            try {
                call.run();
            } catch (Failure e) {
                problems.add(what + ": " + e.getMessage());
            }
        }

        private Report report(Result result, Optional<Freeze> freeze) {
            Map<Rule, Integer> rules = new EnumMap<>(Rule.class);
            plan.forEach(decision -> rules.merge(decision.rule(), 1, Integer::sum));
            List<ChangedSnapshot> deleted = changed(Action.DELETE);
            List<ChangedSnapshot> archived = changed(Action.ARCHIVE);
            List<String> all = new ArrayList<>(problems);
            inventory.hidden()
                    .forEach(id -> all.add(id + " is hidden: somebody put a delete marker on"
                            + " its manifest; it stays until the marker or all versions are removed by hand"));
            inventory.unreadable().forEach(id -> all.add(id + " can't be read, and stays"));
            return new Report(result, plan.size(), rules, deleted.size(), deleted.stream().limit(LISTED).toList(),
                    archived.size(), archived.stream().limit(LISTED).toList(),
                    carriedOut ? swept : loose.stream().mapToInt(l -> l.versions().size()).sum(), freeze,
                    all.stream().limit(LISTED).toList());
        }

        /** The snapshots with this action: those that are done, or in a dry run all. */
        private List<ChangedSnapshot> changed(Action action) {
            return plan.stream()
                    .filter(decision -> decision.action() == action)
                    .filter(decision -> !carriedOut || done.contains(decision.snapshot().id()))
                    .map(decision -> new ChangedSnapshot(decision.snapshot().id(), decision.snapshot().takenAt(),
                            decision.rule()))
                    .toList();
        }
    }
}
