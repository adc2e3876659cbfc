package io.vaultdr.backup;

import io.vaultdr.backup.Transfer.Result;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.NativeCryptography;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.Sleep;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Archive.Bad;
import io.vaultdr.snapshot.Archive.Sound;
import io.vaultdr.snapshot.AuditDevices;
import io.vaultdr.snapshot.Canary;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Takes a snapshot of a vault's serving side and puts it into every bucket.
 *
 * <ol>
 * <li>Log in to the leader, write a canary with a new nonce, and read the committed index.
 * <li>Read the snapshot into a file at full speed. A slow reader would hold the server's state lock, and block every
 * write if the leader changes meanwhile. The check and the uploads follow behind it.
 * <li>Ask whether the node still leads without a restart, and whether the archive has at least the committed index.
 * Every node answers from its own state, even one that was cut off from the others.
 * <li>Complete the uploads, and write a manifest into each bucket unless there is one with this id. The manifest
 * commits the snapshot. Its id comes from the scheduled minute, so a schedule that fires twice takes one snapshot.
 * </ol>
 *
 * If the server fails, the snapshot is taken again while there is time. If a bucket fails, only its copy is missing,
 * and {@link MissingCopies} makes it later.
 *
 * @param login logs in to a node with the intent {@code snapshot}
 * @param versions the current version of each login; the snapshot contains these logins
 * @param standby the configuration of a DR node, if it is known
 * @param stores every bucket, home's first
 * @param scratch a directory with room for the archive
 * @param nonces a new one each time, of letters and digits
 */
public record SnapshotTaker(VaultSettings vault, Side side, LeaderFinder finder,
        Function<VaultClient, Login.Session> login, Supplier<Map<String, String>> versions,
        Supplier<Optional<NodeConfiguration>> standby, List<? extends SnapshotStore> stores, Path scratch, Clock clock,
        Supplier<String> nonces) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);

    /** The pauses between them add up to fifteen seconds, enough for two elections. */
    private static final int ATTEMPTS = 5;

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration FINDING = Duration.ofSeconds(10);
    private static final Duration STALL = Duration.ofSeconds(5);

    /** The server reads all of its data before it sends the first byte. That is enough for 5 GiB at 30 MiB/s. */
    private static final Duration FIRST_BYTE = Duration.ofMinutes(3);

    /** Lambda ends a function after 15 minutes, so no run still uses an upload this old. */
    private static final Duration ABANDONED = Duration.ofMinutes(20);

    /** The result of a run. */
    public sealed interface Taken {
        /**
         * A snapshot is committed in at least one bucket.
         *
         * @param bytes the archive's length
         * @param regions of the buckets that hold it
         * @param degraded one sentence for each thing that is missing
         */
        record Committed(Manifest manifest, long bytes, List<String> regions, List<String> degraded) implements Taken {}

        /** Another run had taken this minute's snapshot. */
        record Already(String id, List<String> degraded) implements Taken {}
    }

    /**
     * Takes the snapshot that was scheduled for {@code scheduled}.
     *
     * @param lineage from the ledger; empty if the ledger couldn't be read
     * @throws Failure if no bucket has the snapshot; then none lists it
     */
    public Taken take(Instant scheduled, Optional<Epoch> lineage, Deadline deadline) {
        String id = Manifest.id(vault.vault(), scheduled, vault.snapshotEvery());
        List<String> degraded = new ArrayList<>();
        if (lineage.isEmpty()) {
            degraded.add("the ledger could not be read: the snapshot's lineage is unknown");
        }
        // A new JVM needs as long for its first call of a server as for that of a bucket, so both are made at once.
        Supplier<VaultClient> first = Parallel.begin(this::leader);
        if (before(id, degraded)) {
            return new Taken.Already(id, degraded);
        }
        for (int attempt = 1;; attempt++) {
            try {
                return attempt(attempt == 1 ? first.get() : leader(), id, lineage, degraded, deadline);
            } catch (Failure.Retryable | Failure.OutcomeUnknown e) {
                if (attempt == ATTEMPTS || deadline.left().compareTo(FINDING) < 0) {
                    throw e;
                }
                LOG.warn("The snapshot is tried again: {}", e.getMessage());
                Sleep.on(clock).accept(clock.instant().plus(PAUSE.multipliedBy(1L << (attempt - 1))));
            }
        }
    }

    /** Aborts old uploads in all buckets, and returns whether one of them has {@code id}. */
    private boolean before(String id, List<String> degraded) {
        Instant abandoned = clock.instant().minus(ABANDONED);
        List<Optional<Boolean>> found = Parallel.each(stores, store -> {
            try {
                boolean there = store.committed(id).isPresent();
                int swept = store.sweep(abandoned);
                if (swept > 0) {
                    LOG.info("{} abandoned uploads were given up", swept);
                }
                return Optional.of(there);
            } catch (Failure e) {
                LOG.warn("A bucket does not answer: {}", e.getMessage());
                return Optional.empty();
            }
        });
        boolean there = found.stream().flatMap(Optional::stream).anyMatch(Boolean::booleanValue);
        for (int i = 0; there && i < stores.size(); i++) {
            if (!found.get(i).orElse(false)) {
                degraded.add("no copy of " + id + " in " + stores.get(i).region());
            }
        }
        return there;
    }

    private VaultClient leader() {
        // Before the connections that carry the archive.
        NativeCryptography.prefer();
        return finder.require(vault.cluster(side), FINDING);
    }

    private Taken attempt(VaultClient node, String id, Optional<Epoch> lineage, List<String> degraded,
            Deadline deadline) {
        String nonce = nonces.get();
        try (Login.Session session = login.apply(node)) {
            List<String> noticed = new ArrayList<>(degraded);
            Manifest.RestoreNeeds needs = needs(node, session, noticed);
            String clusterId = clusterId(node);
            Canary.write(node, session.token(), nonce, clock.instant());
            VaultClient.Leader before = leading(node);
            Instant takenAt = clock.instant();
            try (Transfer transfer = new Transfer(stores, Manifest.archiveKey(id, nonce), scratch, deadline)) {
                Archive archive = transfer
                        .receive(() -> node.snapshot(session.token(), deadline.within(FIRST_BYTE).left(), STALL));
                Sound sound = sound(archive, node);
                stillLeading(node, before, sound);
                Manifest manifest = new Manifest(id, vault.vault(), side, takenAt, lineage, sound.bytes(),
                        sound.sha256(), sound.index(), sound.term(), clusterId, nonce, needs,
                        Optional.of(vault.stage()), standby(noticed));
                return settled(manifest, transfer.commit(manifest), noticed);
            }
        }
    }

    /** Refuses an archive if its node stopped leading meanwhile, or if it holds an older state. */
    private static void stillLeading(VaultClient node, VaultClient.Leader before, Sound sound) {
        VaultClient.Leader after = leading(node);
        if (!after.activeTime().equals(before.activeTime())) {
            throw refused(node, "it began to lead anew in between");
        }
        long committed = before.committedIndex().orElse(0);
        if (sound.index() < committed) {
            throw refused(node,
                    "its archive has index " + sound.index() + ", and " + committed + " was committed before");
        }
    }

    private static Sound sound(Archive archive, VaultClient node) {
        return switch (archive) {
            case Sound sound -> sound;
            case Bad(Archive.Reason reason, long offset, String detail) ->
                throw refused(node, "its archive is bad (" + reason + " at byte " + offset + ": " + detail + ")");
        };
    }

    /** The answer of {@code sys/leader}, if {@code node} itself leads. */
    private static VaultClient.Leader leading(VaultClient node) {
        VaultClient.Leader leader = node.leader();
        if (!leader.self()) {
            throw refused(node, "it doesn't lead any more");
        }
        return leader;
    }

    private static Failure refused(VaultClient node, String seen) {
        return new Failure.Retryable("take a snapshot from " + node.address(), seen, "Nothing of it is kept");
    }

    private static String clusterId(VaultClient node) {
        return node.sealStatus().clusterId().orElseThrow(() -> refused(node, "it doesn't say its cluster's id"));
    }

    private Manifest.RestoreNeeds needs(VaultClient node, Login.Session session, List<String> noticed) {
        VaultClient.SealStatus seal = node.sealStatus();
        ClusterNeeds.Read read = ClusterNeeds.of(vault.edition(), node, session.token(), noticed);
        AuditDevices.warning(read.audit().values()).ifPresent(noticed::add);
        return new Manifest.RestoreNeeds(vault.edition().name().toLowerCase(Locale.ROOT),
                seal.version().orElse("unknown"), seal.type(), Optional.empty(), logins(noticed), read.audit(),
                read.plugins(), read.sealedNamespaces());
    }

    private Optional<NodeConfiguration> standby(List<String> noticed) {
        try {
            return standby.get();
        } catch (Failure e) {
            noticed.add("what the DR side is configured with could not be read: " + e.getMessage());
            return Optional.empty();
        }
    }

    private Map<String, String> logins(List<String> noticed) {
        try {
            return versions.get();
        } catch (Failure e) {
            noticed.add("the logins' versions could not be read: " + e.getMessage());
            return Map.of();
        }
    }

    private Taken settled(Manifest manifest, List<Result> results, List<String> degraded) {
        List<String> regions = new ArrayList<>();
        boolean already = false;
        for (int i = 0; i < results.size(); i++) {
            String region = stores.get(i).region();
            switch (results.get(i)) {
                case Result.Committed() -> regions.add(region);
                case Result.AlreadyThere() -> already = true;
                case Result.Failed(String why) -> degraded.add("no copy in " + region + ": " + why);
            }
        }
        if (!regions.isEmpty()) {
            return new Taken.Committed(manifest, manifest.bytes(), regions, degraded);
        }
        if (already) {
            return new Taken.Already(manifest.id(), degraded);
        }
        throw new Failure.Retryable("take snapshot " + manifest.id(),
                "no bucket took it (" + String.join("; ", degraded) + ")",
                "Nothing of it is kept; look at the buckets");
    }
}
