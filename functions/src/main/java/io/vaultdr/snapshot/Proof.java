package io.vaultdr.snapshot;

import io.vaultdr.model.VaultId;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of proving a snapshot, stored as {@code proofs/<id>.proof.json}. A later attempt writes a new version of
 * that object.
 *
 * @param id of the snapshot
 * @param verdict whether a server restored the snapshot with its canary
 * @param reason why it isn't proven; empty if it is
 * @param detail the reason as a sentence, without any restored content. If it is proven, what the DR side lacks to
 * restore it
 * @param madeAt the time of the verdict
 * @param region the region of the copy that was restored
 * @param attempt the first is 1
 * @param sha256 the hash of the archive in the bucket, lower-case hex; empty if it wasn't read to its end
 * @param index the restored server's Raft index, if it was read
 * @param clusterId the restored server's cluster id, if it was read
 * @param counts what the restored server contains, if it was counted
 * @param effects what a restore does outside the cluster, if it was counted
 * @param stages how long each stage took, in order
 * @param peakMemoryBytes the server's peak anonymous memory, if it is known
 * @param versions {@code server}, {@code serverSha256}, {@code function}, {@code java} and so on
 * @param wayIn how people can log in to the restored server as administrators, if that was tested
 */
public record Proof(String id, VaultId vault, Verdict verdict, Optional<Reason> reason, Optional<String> detail,
        Instant madeAt, String region, int attempt, Optional<String> sha256, Optional<Long> index,
        Optional<String> clusterId, Optional<Counts> counts, Optional<RestoreEffects> effects, List<StageTime> stages,
        Optional<Long> peakMemoryBytes, Map<String, String> versions, Optional<WayIn> wayIn) {

    /** How it ended. */
    public enum Verdict {
        /** A server restored it and the canary was read back. */
        PROVEN,
        /** The snapshot can't be used as it is. */
        REFUTED,
        /** Something else failed. It is tried again. */
        UNDECIDED,
        /** This function can't restore it. Nothing is known to be wrong with it. */
        NOT_PROVABLE_HERE
    }

    /** Why a snapshot isn't proven. Logs, metrics, reports and runbooks use the same words. */
    public enum Reason {
        /** The bucket has the manifest and not the archive. */
        ARCHIVE_MISSING(Verdict.REFUTED),
        /** The archive is in a storage class that must be restored first, by {@code snapshots thaw}. */
        ARCHIVE_FROZEN(Verdict.NOT_PROVABLE_HERE),
        /** The archive was changed or damaged since it was taken. */
        ARCHIVE_DAMAGED(Verdict.REFUTED),
        /** The configured seal key doesn't open it. */
        SEAL_KEY_WRONG(Verdict.REFUTED), SEAL_KEY_DISABLED(Verdict.UNDECIDED),
        SEAL_KEY_PENDING_DELETION(Verdict.UNDECIDED),
        /** KMS, or the secret with the static key, doesn't answer or refuses. */
        SEAL_KEY_UNREACHABLE(Verdict.UNDECIDED),
        /** The restored server has no canary. */
        CANARY_MISSING(Verdict.REFUTED),
        /** Its canary is another snapshot's. */
        CANARY_OLD(Verdict.REFUTED), CLUSTER_ID_DIFFERS(Verdict.REFUTED),
        /** The restored server's Raft index is below the manifest's. */
        INDEX_TOO_LOW(Verdict.REFUTED),
        /** The restored server knows neither the login that the manifest names nor the current one. */
        LOGIN_REFUSED(Verdict.UNDECIDED),
        /** None of its audit devices works in this function, and the server doesn't start without one. */
        AUDIT_PATH(Verdict.NOT_PROVABLE_HERE), LICENCE_MISSING(Verdict.UNDECIDED), PLUGIN_MISSING(Verdict.UNDECIDED),
        BINARY_MISSING(Verdict.UNDECIDED),
        /** The server's or plugin's program isn't the one that was configured. */
        BINARY_HASH_DIFFERS(Verdict.UNDECIDED), SERVER_DIED(Verdict.UNDECIDED),
        /** The server runs and doesn't answer, or gives a wrong answer. */
        SERVER_HUNG(Verdict.UNDECIDED), SERVER_SEALED(Verdict.UNDECIDED), OUT_OF_MEMORY(Verdict.UNDECIDED),
        OUT_OF_SCRATCH(Verdict.UNDECIDED), OUT_OF_TIME(Verdict.UNDECIDED),
        /** The function was stopped in the middle several times. */
        FUNCTION_STOPPED(Verdict.UNDECIDED),
        /** The snapshot is larger than the function was sized for. */
        TOO_LARGE(Verdict.NOT_PROVABLE_HERE);

        private final Verdict verdict;

        Reason(Verdict verdict) {
            this.verdict = verdict;
        }

        public Verdict verdict() {
            return verdict;
        }
    }

    /**
     * What a restored server contains, in numbers.
     *
     * @param secretEngines mounted engines
     * @param authMethods mounted auth methods
     * @param policies ACL policies
     * @param entities identity entities
     * @param keys keys of KV version 2 engines
     * @param keysComplete false if there was no time to count all keys
     */
    public record Counts(long secretEngines, long authMethods, long policies, long entities, long keys,
            boolean keysComplete) {}

    /** What a person needs to generate a root token after a restore. */
    public enum WayIn {
        /** The recovery keys, and the login {@code break-glass} that is in the snapshot. */
        LOGIN,
        /** Only the recovery keys. Older servers allow that. */
        RECOVERY_KEYS,
        /** It isn't possible. Only people whose own login is in the snapshot can administer the restored cluster. */
        NONE
    }

    public record StageTime(String name, Duration took) {}

    /** A proof without measurements. The parameters are those of the record. */
    public static Proof bare(String id, VaultId vault, Verdict verdict, Optional<Reason> reason,
            Optional<String> detail, Instant madeAt, String region, int attempt) {
        return new Proof(id, vault, verdict, reason, detail, madeAt, region, attempt, Optional.empty(),
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), List.of(), Optional.empty(),
                Map.of(), Optional.empty());
    }

    public static String key(String id) {
        return "proofs/" + id + ".proof.json";
    }

    /** How many attempts an undecided proof gets by itself. */
    public static final int ATTEMPTS = 3;

    /** Whether it is final, unless a person asks for another proof. */
    public boolean last() {
        return verdict != Verdict.UNDECIDED || attempt >= ATTEMPTS;
    }

    /** Whether the snapshot counts as a backup. */
    public boolean proven() {
        return verdict == Verdict.PROVEN;
    }
}
