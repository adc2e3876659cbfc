package io.vaultdr.recovery;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.snapshot.AuditDevices;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof.Reason;
import io.vaultdr.snapshot.Proof.StageTime;
import io.vaultdr.snapshot.SealKeys;
import io.vaultdr.vault.IsolatedServer;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.Health;
import io.vaultdr.vault.VaultClient.NodeStatus;
import io.vaultdr.vault.VaultClient.RestoreAnswer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Restores a snapshot into a temporary server on loopback, and lets the caller use that server for a moment. Afterwards
 * the server is always killed and its files are deleted. Anything that an earlier run left is removed first.
 *
 * <ol>
 * <li>Before the server starts, check what can be checked: size, seal type and key, audit devices, licence, programs
 * and their hashes.
 * <li>Start a blank node and initialise it. Its root token stays in memory.
 * <li>Send the archive to the server, without force, while it is downloaded and checked. So it isn't written to disk
 * twice, and the server never gets a complete damaged archive.
 * <li>The server's answer means <em>verified</em>. The restore is complete when the node is active with the manifest's
 * cluster id.
 * </ol>
 */
public record IsolatedRestore(ProofSettings settings, Ports ports, Limits limits) {
    private static final Logger LOG = LoggerFactory.getLogger(IsolatedRestore.class);
    private static final Duration POLL = Duration.ofMillis(100);

    /** No server is started with less time than this. */
    private static final Duration WORTHWHILE = Duration.ofSeconds(20);

    /** Bytes per second that every machine can restore; measured ones are ten times faster. */
    private static final long SLOWEST = 10L << 20;

    /**
     * What it needs from others.
     *
     * @param catalog the bucket with the archive
     * @param secrets reads a secret by its name; empty if there is none
     * @param entered called with the name of each stage when it begins
     */
    public record Ports(Catalog catalog, Artifacts artifacts, Function<String, Optional<Secret>> secrets,
            SealKeys sealKeys, Consumer<String> entered) {}

    /**
     * The limits of the server.
     *
     * @param directory for the server's files only
     * @param memoryBytes the server's anonymous memory
     * @param scratchBytes the server's files
     * @param environment the server's environment: credentials if its seal is KMS, otherwise empty
     * @param patience how long the server may take for each step
     */
    public record Limits(Path directory, long memoryBytes, long scratchBytes, Map<String, String> environment,
            Duration patience) {}

    /** The reason why a restore failed. It is an expected result, so it has no stack trace. */
    public static final class RestoreException extends RuntimeException {
        private final Reason reason;

        /**
         * @param detail the reason as a sentence, without any restored content
         */
        public RestoreException(Reason reason, String detail) {
            super(detail, null, false, false);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }

        public String detail() {
            return String.valueOf(getMessage());
        }
    }

    /** How far a restore has come, and what it used. */
    public static final class Progress {
        private final Deadline deadline;
        private final Consumer<String> entered;
        private final List<StageTime> stages = new ArrayList<>();
        private Optional<String> stage = Optional.empty();
        private Instant since;
        private Optional<String> sha256 = Optional.empty();
        private Optional<String> version = Optional.empty();
        private long peakMemory;
        private long peakScratch;

        private Progress(Deadline deadline, Consumer<String> entered) {
            this.deadline = deadline;
            this.entered = entered;
            this.since = deadline.clock().instant();
        }

        /** Begins the next stage. */
        public void enter(String next) {
            end();
            stage = Optional.of(next);
            entered.accept(next);
        }

        private void end() {
            Instant now = deadline.clock().instant();
            stage.ifPresent(name -> stages.add(new StageTime(name, Duration.between(since, now))));
            stage = Optional.empty();
            since = now;
        }

        public List<StageTime> stages() {
            return List.copyOf(stages);
        }

        /** The archive's hash, if it was read to its end and is sound. */
        public Optional<String> sha256() {
            return sha256;
        }

        /** The server's version, if it became active. */
        public Optional<String> version() {
            return version;
        }

        /** The server's peak anonymous memory; 0 if unknown. */
        public long peakMemoryBytes() {
            return peakMemory;
        }

        /** The largest size that the server's files had. */
        public long peakScratchBytes() {
            return peakScratch;
        }
    }

    /** The progress of a restore, for {@link #use}. */
    public Progress progress(Deadline deadline) {
        return new Progress(deadline, ports.entered());
    }

    /**
     * Restores {@code snapshot} and calls {@code use} with the restored server.
     *
     * @param progress from {@link #progress}
     * @throws RestoreException if the restore failed for a known reason
     * @throws Failure if a bucket or another service doesn't answer
     */
    public <T> T use(Manifest snapshot, Deadline deadline, Progress progress, Function<VaultClient, T> use) {
        progress.enter("prepare");
        IsolatedServer.Spec spec = prepare(snapshot, deadline);
        try (IsolatedServer server = started(spec, progress)) {
            try {
                Secret root = blank(server, deadline, progress);
                String blankId = server.client().sealStatus().clusterId().orElse("");
                inTime(deadline, "before the restore");
                progress.enter("restore");
                post(server, root, snapshot, deadline, progress);
                progress.enter("settle");
                settle(server, snapshot, blankId, deadline);
                inTime(deadline, "before it was read back");
                return callServer(server, deadline, () -> use.apply(server.client()));
            } finally {
                progress.end();
                progress.peakMemory = server.peakMemoryBytes();
                progress.peakScratch = server.peakScratchBytes();
            }
        } catch (UncheckedIOException e) {
            throw outOfScratch(e);
        } finally {
            progress.end();
        }
    }

    /**
     * Does everything except the restore: downloads all programs and starts a blank server.
     *
     * @return {@code REHEARSED}; or {@code STEPPED_DOWN} if the vault's stage has no proofs any more
     */
    public String dryRun(Deadline deadline) {
        Optional<Manifest> newest = ports.catalog().newest(1).stream().findFirst();
        if (newest.filter(snapshot -> !snapshot.provable()).isPresent()) {
            return Manifest.STEPPED_DOWN;
        }
        Progress progress = progress(deadline);
        progress.enter("prepare");
        IsolatedServer.Spec spec = newest.isPresent() ? prepare(newest.get(), deadline) : spec();
        try (IsolatedServer server = started(spec, progress)) {
            blank(server, deadline, progress);
            return "REHEARSED";
        } catch (UncheckedIOException e) {
            throw outOfScratch(e);
        }
    }

    private IsolatedServer.Spec prepare(Manifest snapshot, Deadline deadline) {
        if (snapshot.bytes() > settings.largestSnapshotBytes()) {
            throw new RestoreException(Reason.TOO_LARGE,
                    "it has %d bytes and the function was sized for %d: raise snapshots.largest and deploy"
                            .formatted(snapshot.bytes(), settings.largestSnapshotBytes()));
        }
        if (deadline.left().compareTo(WORTHWHILE) < 0) {
            throw outOfTime("before a server was started");
        }
        Manifest.RestoreNeeds needs = snapshot.needs();
        if (needs.sealedOtherwise(settings.seal().type())) {
            throw new RestoreException(Reason.SEAL_KEY_WRONG,
                    "it was sealed by %s and prove.seal is %s".formatted(needs.sealType(), settings.seal().type()));
        }
        AuditDevices.impossibleHere(needs.audit().values()).ifPresent(why -> {
            throw new RestoreException(Reason.AUDIT_PATH, why);
        });
        if (needs.version().contains("+ent") && settings.licence().isEmpty()) {
            throw new RestoreException(Reason.LICENCE_MISSING,
                    "it comes from Vault Enterprise: name the licence's secret in prove.licence");
        }
        return spec();
    }

    private IsolatedServer.Spec spec() {
        ProofSettings.Seal seal = settings.seal();
        Map<String, String> options;
        if (seal.keyId().isPresent()) {
            options = staticKey(seal.key(), seal.keyId().get());
        } else {
            requireUsable(seal.key());
            options = Map.of("kms_key_id", seal.key(), "region", ports.catalog().region());
        }
        Path binary = program(settings.server(), "prove.server", Reason.BINARY_MISSING);
        Optional<IsolatedServer.Plugin> plugin = settings.sealPlugin()
                .map(it -> new IsolatedServer.Plugin(program(it, "prove.sealPlugin", Reason.PLUGIN_MISSING),
                        it.sha256()));
        settings.plugins()
                .forEach((file, it) -> link(file, program(it, "prove.plugins." + file, Reason.PLUGIN_MISSING)));
        Optional<Secret> licence = settings.licence().map(this::licence);
        return new IsolatedServer.Spec(limits.directory(), binary, seal.type(), options, plugin, licence,
                limits.environment(), limits.memoryBytes(), limits.scratchBytes());
    }

    /** Links a plugin under the file name that the restored cluster uses. */
    private void link(String file, Path program) {
        try {
            Path link = program.resolveSibling(file);
            Files.deleteIfExists(link);
            // A server runs only what lies in its plugin directory.
            Files.createSymbolicLink(link, program.getFileName());
        } catch (IOException e) {
            throw outOfScratch(new UncheckedIOException(e));
        }
    }

    private void requireUsable(String key) {
        String next = " Every snapshot under it is lost with it: cancel the deletion or enable the key"
                + " now (docs/runbooks/seal-key.md)";
        switch (ports.sealKeys().state(key)) {
            case USABLE -> {}
            case DISABLED -> throw new RestoreException(Reason.SEAL_KEY_DISABLED, key + " is disabled." + next);
            case PENDING_DELETION ->
                throw new RestoreException(Reason.SEAL_KEY_PENDING_DELETION, key + " is to be deleted." + next);
            case MISSING -> throw new RestoreException(Reason.SEAL_KEY_WRONG,
                    "there is no key " + key + " in this region: look at prove.seal");
            case UNREACHABLE -> throw new RestoreException(Reason.SEAL_KEY_UNREACHABLE,
                    "KMS says nothing usable about " + key + ": look at the endpoint, the key's policy and the role");
        }
    }

    private Map<String, String> staticKey(String secret, String id) {
        Secret key;
        try {
            key = ports.secrets()
                    .apply(secret)
                    .orElseThrow(
                            () -> new RestoreException(Reason.SEAL_KEY_UNREACHABLE, "there is no secret " + secret));
        } catch (Failure e) {
            throw new RestoreException(Reason.SEAL_KEY_UNREACHABLE, String.valueOf(e.getMessage()));
        }
        try {
            if (Base64.getDecoder().decode(key.reveal().strip()).length == 32) {
                return Map.of("current_key_id", id, "current_key", key.reveal().strip());
            }
        } catch (IllegalArgumentException e) {
            // Reported below, without the secret's value.
            LOG.debug("no base64");
        }
        throw new RestoreException(Reason.SEAL_KEY_WRONG, "the secret " + secret + " isn't 32 bytes in base64");
    }

    private Secret licence(String secret) {
        return ports.secrets()
                .apply(secret)
                .orElseThrow(() -> new RestoreException(Reason.LICENCE_MISSING,
                        "there is no secret " + secret + " (prove.licence)"));
    }

    private Path program(ProofSettings.Artifact artifact, String setting, Reason missing) {
        String name = "s3://" + artifact.bucket() + "/" + artifact.key() + " (" + setting + ")";
        return switch (ports.artifacts().fetch(artifact)) {
            case Artifacts.Fetched.At(Path program) -> program;
            case Artifacts.Fetched.Missing() -> throw new RestoreException(missing, "there is no " + name);
            case Artifacts.Fetched.Differs(String sha256) -> throw new RestoreException(Reason.BINARY_HASH_DIFFERS,
                    "%s has sha256 %s, configured is %s: it is not run".formatted(name, sha256, artifact.sha256()));
        };
    }

    private static IsolatedServer started(IsolatedServer.Spec spec, Progress progress) {
        progress.enter("start");
        return IsolatedServer.start(spec);
    }

    /** Waits for the blank node and initialises it. Returns its root token. */
    private Secret blank(IsolatedServer server, Deadline deadline, Progress progress) {
        VaultClient client = server.client();
        await(server, deadline, limits.patience(), "answer as a blank node",
                health -> health.meaning() == NodeStatus.NOT_INITIALISED);
        progress.enter("initialise");
        // One share is enough: the server lives for a minute.
        Secret root = callServer(server, deadline, () -> client.initialize(1, 1).rootToken());
        Health active = await(server, deadline, limits.patience(), "be active after it was initialised",
                health -> health.meaning() == NodeStatus.ACTIVE);
        progress.version = active.version();
        return root;
    }

    private void post(IsolatedServer server, Secret root, Manifest snapshot, Deadline deadline, Progress progress) {
        try (InputStream stored = stored(snapshot); CheckedArchive archive = new CheckedArchive(stored, snapshot)) {
            CompletableFuture<RestoreAnswer> answer = CompletableFuture.supplyAsync(
                    () -> server.client().restore(root, archive, snapshot.bytes(), deadline.left()),
                    Thread.ofVirtual().name("isolated restore")::start);
            Optional<RestoreAnswer> said = answered(server, archive, answer, snapshot, deadline);
            progress.sha256 = archive.sha256();
            if (archive.wrong().isPresent()) {
                throw new RestoreException(Reason.ARCHIVE_DAMAGED,
                        snapshot.archiveKey() + ": " + archive.wrong().get());
            }
            if (archive.unreadable()) {
                throw new Failure.Retryable("read " + snapshot.archiveKey(),
                        "it broke off after " + archive.given() + " bytes", "It is tried again");
            }
            switch (said.orElse(RestoreAnswer.VERIFIED)) {
                // Without an answer, the cluster id shows whether the server took it.
                case VERIFIED -> {}
                case KEY_REFUSED -> throw new RestoreException(Reason.SEAL_KEY_WRONG,
                        "the configured seal key doesn't open the archive's sums:"
                                + " prove.seal must be the cluster's key, or one that replaced it");
                case REFUSED ->
                    throw ended(server, deadline, "the server refused the archive, which is what the manifest says");
            }
        } catch (IOException e) {
            throw new Failure.Retryable("close " + snapshot.archiveKey(), e.toString(), "It is tried again", e);
        }
    }

    private InputStream stored(Manifest snapshot) {
        return switch (ports.catalog().find(snapshot)) {
            case Catalog.Found.Here(InputStream bytes) -> bytes;
            case Catalog.Found.Missing() -> throw new RestoreException(Reason.ARCHIVE_MISSING,
                    "%s isn't in the bucket of %s".formatted(snapshot.archiveKey(), ports.catalog().region()));
            case Catalog.Found.Frozen(String storageClass) -> throw new RestoreException(Reason.ARCHIVE_FROZEN,
                    "%s is in class %s: ./vault-dr snapshots thaw brings it back".formatted(snapshot.archiveKey(),
                            storageClass));
        };
    }

    /** Waits for the server's answer; empty if the connection broke. Throws if the server stops reading. */
    private Optional<RestoreAnswer> answered(IsolatedServer server, CheckedArchive archive,
            CompletableFuture<RestoreAnswer> answer, Manifest snapshot, Deadline deadline) {
        Duration patience = patience(snapshot);
        long given = -1;
        Instant lastProgress = deadline.clock().instant();
        while (true) {
            try {
                return Optional.of(answer.get(POLL.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                Instant now = deadline.clock().instant();
                if (archive.given() != given) {
                    given = archive.given();
                    lastProgress = now;
                }
                if (archive.wrong().isPresent() || archive.unreadable()) {
                    return Optional.empty();
                }
                if (!server.alive() || over(deadline)) {
                    throw ended(server, deadline, "while it was given the archive");
                }
                if (Duration.between(lastProgress, now).compareTo(patience) > 0) {
                    throw ended(server, deadline, "it took nothing of the archive for " + patience.toSeconds() + " s");
                }
            } catch (ExecutionException e) {
                boolean unanswered = e.getCause() instanceof Failure.OutcomeUnknown && server.alive();
                if (archive.wrong().isPresent() || archive.unreadable() || unanswered) {
                    return Optional.empty();
                }
                throw ended(server, deadline, "while it was given the archive");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Failure.Retryable("restore in isolation", "interrupted", "Again", e);
            }
        }
    }

    private Duration patience(Manifest snapshot) {
        return limits.patience().plusSeconds(snapshot.bytes() / SLOWEST);
    }

    /** Waits until the server is active with the snapshot's cluster id. */
    private void settle(IsolatedServer server, Manifest snapshot, String blankId, Deadline deadline) {
        Health health = await(server, deadline, patience(snapshot), "be active as the snapshot's cluster",
                it -> it.meaning() == NodeStatus.ACTIVE
                        && it.clusterId().filter(id -> !id.equals(blankId)).isPresent());
        if (!health.clusterId().equals(Optional.of(snapshot.clusterId()))) {
            throw new RestoreException(Reason.CLUSTER_ID_DIFFERS,
                    "the restored server calls its cluster %s, the manifest %s"
                            .formatted(health.clusterId().orElse("nothing"), snapshot.clusterId()));
        }
    }

    private Health await(IsolatedServer server, Deadline deadline, Duration patience, String what,
            Predicate<Health> expected) {
        AtomicReference<Optional<Health>> last = new AtomicReference<>(Optional.empty());
        deadline.within(patience).await(POLL, () -> {
            last.set(health(server.client()));
            return last.get().filter(expected).isPresent() || !server.alive();
        });
        String seen = last.get().map(it -> "answers " + it.status()).orElse("doesn't answer");
        return last.get()
                .filter(expected)
                .orElseThrow(() -> ended(server, deadline, "it should " + what + " and " + seen));
    }

    private static Optional<Health> health(VaultClient client) {
        return Failure.emptyOn(Failure.class, client::health);
    }

    /** Calls the server. If it fails because of the server, throws the reason. */
    private static <T> T callServer(IsolatedServer server, Deadline deadline, Supplier<T> call) {
        try {
            return call.get();
        } catch (Failure.Retryable | Failure.OutcomeUnknown e) {
            boolean well = server.alive()
                    && health(server.client()).filter(it -> it.meaning() == NodeStatus.ACTIVE).isPresent();
            if (well && !over(deadline)) {
                // The server is well, so something else failed, such as reading a secret.
                throw e;
            }
            throw ended(server, deadline, String.valueOf(e.getMessage()));
        }
    }

    /** The reason why the server failed. What its log says comes first. */
    private static RestoreException ended(IsolatedServer server, Deadline deadline, String seen) {
        Optional<IsolatedServer.Trouble> trouble = server.trouble();
        if (trouble.isPresent()) {
            return new RestoreException(switch (trouble.get()) {
                case AUDIT_PATH -> Reason.AUDIT_PATH;
                case LICENCE -> Reason.LICENCE_MISSING;
                case PLUGIN -> Reason.PLUGIN_MISSING;
                case SEAL_KEY_WRONG -> Reason.SEAL_KEY_WRONG;
                case SEAL_KEY_DISABLED -> Reason.SEAL_KEY_DISABLED;
                case SEAL_KEY_PENDING_DELETION -> Reason.SEAL_KEY_PENDING_DELETION;
                case SEAL_KEY_UNREACHABLE -> Reason.SEAL_KEY_UNREACHABLE;
                case MEMORY -> Reason.OUT_OF_MEMORY;
                case SCRATCH -> Reason.OUT_OF_SCRATCH;
            }, seen + "; it had %d MiB of memory and %d MiB of files at the most"
                    .formatted(server.peakMemoryBytes() >> 20, server.peakScratchBytes() >> 20)
                    + (trouble.get() == IsolatedServer.Trouble.PLUGIN
                            ? ". Its seal's plugin is missing or isn't one: from 2.7 on OpenBao asks KMS by"
                                    + " openbao-plugin-kms-aws, to be uploaded (./vault-dr upload) and named in"
                                    + " prove.sealPlugin"
                            : ""));
        }
        if (!server.alive()) {
            return new RestoreException(Reason.SERVER_DIED, seen);
        }
        if (over(deadline)) {
            return outOfTime(seen);
        }
        boolean sealed = health(server.client()).filter(it -> it.meaning() == NodeStatus.SEALED).isPresent();
        return new RestoreException(sealed ? Reason.SERVER_SEALED : Reason.SERVER_HUNG, seen);
    }

    /** Whether the function's time is over. */
    private static boolean over(Deadline deadline) {
        return deadline.left().compareTo(POLL) < 0;
    }

    private static void inTime(Deadline deadline, String seen) {
        if (over(deadline)) {
            throw outOfTime(seen);
        }
    }

    private static RestoreException outOfTime(String seen) {
        return new RestoreException(Reason.OUT_OF_TIME,
                "the function's time was over (" + seen + "): raise its time-out");
    }

    /** The reason if the server's files can't be written. */
    private RestoreException outOfScratch(UncheckedIOException e) {
        long free = 0;
        try {
            free = Files.getFileStore(limits.directory().getParent()).getUsableSpace();
        } catch (IOException unknown) {
            LOG.warn("Scratch space can't be asked how much is left: {}", unknown.toString());
        }
        return new RestoreException(free < limits.scratchBytes() / 10 ? Reason.OUT_OF_SCRATCH : Reason.SERVER_DIED,
                "the isolated server couldn't be started or wiped (%s), %d MiB are free"
                        .formatted(String.valueOf(e.getCause()), free >> 20));
    }
}
