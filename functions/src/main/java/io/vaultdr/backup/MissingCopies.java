package io.vaultdr.backup;

import io.vaultdr.backup.Transfer.Result;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.SnapshotStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Copies snapshots that a bucket lacks, because it didn't answer when they were taken. The archive comes from another
 * bucket. It is checked as a new one is, and must have its manifest's hash.
 *
 * @param proofs the proofs in the same buckets; none below the stage {@code proven}
 * @param scratch a directory for the archive that is being copied
 */
public record MissingCopies(List<? extends SnapshotStore> stores, List<? extends Proofs> proofs, CopyRules rules,
        Path scratch) {
    private static final Logger LOG = LoggerFactory.getLogger(MissingCopies.class);

    /** How many of the newest snapshots are compared: two days of an hourly schedule. */
    static final int COMPARED = 48;

    /** A copy starts only if this much time is left. */
    private static final Duration WORTHWHILE = Duration.ofSeconds(20);

    /** How many of the newest snapshots' proofs are compared at each run. */
    static final int PROOFS_COMPARED = 10;

    /**
     * Which copies a bucket must have.
     *
     * @param compared how many of the newest snapshots
     * @param elsewhere the regions of buckets in another account. They get copies, but no archive is copied from them
     */
    public record CopyRules(int compared, Set<String> elsewhere) {
        /** In one account every bucket must have every snapshot, since Retention deletes from all of them at once. */
        public static final CopyRules ALL = new CopyRules(COMPARED, Set.of());

        /**
         * Each account has its own Retention, so a missing copy may have been deleted on purpose. Only the newest
         * {@code last} snapshots stay everywhere.
         */
        public static CopyRules last(int last, Set<String> elsewhere) {
            return new CopyRules(Math.min(COMPARED, last), elsewhere);
        }

        /**
         * The rules for the buckets of {@code vault}.
         *
         * @throws Failure.Terminal if a bucket is in another account and {@code keep} is empty
         */
        public static CopyRules of(VaultSettings vault, Optional<RetentionSettings> keep) {
            if (!vault.apart()) {
                return ALL;
            }
            int last = keep.map(RetentionSettings::last)
                    .orElseThrow(() -> new Failure.Terminal("read the settings of vault " + vault.vault(),
                            "they don't say which snapshots stay in every bucket", "Deploy it again"));
            return last(last,
                    vault.buckets()
                            .stream()
                            .filter(bucket -> !bucket.account().equals(vault.account()))
                            .map(VaultSettings.Bucket::region)
                            .collect(Collectors.toSet()));
        }
    }

    /** A snapshot that the bucket {@code from} has and the bucket {@code to} lacks. */
    public record Missing(String id, SnapshotStore from, SnapshotStore to) {}

    /** The missing copies of the newest snapshots, newest first. Buckets that don't answer are left out. */
    List<Missing> find() {
        List<Optional<List<String>>> ids = Parallel.each(stores, store -> {
            try {
                return Optional.of(store.newestIds(COMPARED));
            } catch (Failure e) {
                LOG.warn("A bucket can't be compared: {}", e.getMessage());
                return Optional.empty();
            }
        });
        return compare(stores, ids, rules);
    }

    /**
     * The missing copies of the newest snapshots.
     *
     * @param ids the ids in each of {@code stores}, newest first, up to {@link #COMPARED}; empty if the store didn't
     * answer
     */
    static List<Missing> compare(List<? extends SnapshotStore> stores, List<Optional<List<String>>> ids,
            CopyRules rules) {
        List<Missing> all = new ArrayList<>();
        for (int to = 0; to < stores.size(); to++) {
            for (int from = 0; from < stores.size(); from++) {
                if (from == to || ids.get(from).isEmpty() || ids.get(to).isEmpty()
                        || rules.elsewhere().contains(stores.get(from).region())) {
                    continue;
                }
                List<String> there = ids.get(to).get();
                // Older than the oldest one that was listed: it may be there.
                String oldest = there.size() < COMPARED ? "" : there.getLast();
                for (String id : ids.get(from).get().stream().limit(rules.compared()).toList()) {
                    if (!there.contains(id) && id.compareTo(oldest) > 0 && !planned(all, id, stores.get(to))) {
                        all.add(new Missing(id, stores.get(from), stores.get(to)));
                    }
                }
            }
        }
        return all;
    }

    private static boolean planned(List<Missing> all, String id, SnapshotStore to) {
        return all.stream().anyMatch(missing -> missing.id().equals(id) && missing.to().equals(to));
    }

    /** Copies while there is time. Returns one sentence for each copy that couldn't be made. */
    public List<String> copy(Deadline deadline) {
        List<String> left = new ArrayList<>();
        for (Missing missing : find()) {
            String what = missing.id() + " from " + missing.from().region() + " to " + missing.to().region();
            if (deadline.left().compareTo(WORTHWHILE) < 0) {
                left.add("no time left to copy " + what);
                continue;
            }
            try {
                copy(missing, deadline).ifPresentOrElse(why -> left.add(what + " was not copied: " + why),
                        () -> LOG.info("A missing copy was made: {}", what));
            } catch (Failure e) {
                left.add(what + " was not copied: " + e.getMessage());
            }
        }
        if (deadline.left().compareTo(WORTHWHILE) > 0) {
            left.addAll(copyProofs());
        }
        return left;
    }

    /**
     * Copies the latest proof of each snapshot to every bucket, because functions in other regions read it there. An
     * account that proves snapshots itself doesn't get proofs of others.
     */
    private List<String> copyProofs() {
        List<String> left = new ArrayList<>();
        if (proofs.size() < 2) {
            return left;
        }
        try {
            List<String> ids = stores.getFirst().newestIds(PROOFS_COMPARED);
            List<List<Optional<Proof>>> found = Parallel.each(proofs, bucket -> Parallel.each(ids, bucket::of));
            for (int i = 0; i < ids.size(); i++) {
                int at = i;
                Optional<Proof> latest = found.stream()
                        .flatMap(bucket -> bucket.get(at).stream())
                        .max(Comparator.comparing(Proof::madeAt));
                for (int b = 0; b < proofs.size(); b++) {
                    Optional<Proof> there = found.get(b).get(at);
                    if (latest.isPresent() && !latest.equals(there)
                            && !rules.elsewhere().contains(proofs.get(b).region())) {
                        proofs.get(b).write(latest.get());
                        LOG.info("The proof of {} was copied to {}", ids.get(at), proofs.get(b).region());
                    }
                }
            }
        } catch (Failure e) {
            left.add("proofs were not copied: " + e.getMessage());
        }
        return left;
    }

    /** Copies one snapshot. Returns the reason if that failed. */
    private Optional<String> copy(Missing missing, Deadline deadline) {
        Optional<Manifest> found = missing.from().committed(missing.id());
        if (found.isEmpty()) {
            return Optional.of("its manifest is gone");
        }
        Manifest manifest = found.get();
        try (Transfer transfer = new Transfer(List.of(missing.to()), manifest.archiveKey(), scratch, deadline)) {
            Optional<String> damage = transfer.receive(() -> missing.from().open(manifest)).damage(manifest);
            if (damage.isPresent()) {
                return Optional.of("it is damaged there (" + damage.get() + ")");
            }
            return transfer.commit(manifest).getFirst() instanceof Result.Failed(String why)
                    ? Optional.of(why)
                    : Optional.empty();
        }
    }
}
