package io.vaultdr.proof;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.model.VaultId;
import io.vaultdr.recovery.IsolatedRestore;
import io.vaultdr.recovery.RestoreFit;
import io.vaultdr.recovery.RestoreFit.Consequence;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.snapshot.Canary;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proof.Counts;
import io.vaultdr.snapshot.Proof.Reason;
import io.vaultdr.snapshot.Proof.Verdict;
import io.vaultdr.snapshot.Proof.WayIn;
import io.vaultdr.snapshot.RestoreEffects;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Proves a snapshot. A real server restores it ({@link IsolatedRestore}). Then the login that the manifest names must
 * work, the canary must have the manifest's nonce, and the Raft index must be at least the manifest's. Afterwards the
 * content is counted, so that retention notices if data disappears, and a test shows whether people could log in as
 * administrators.
 *
 * @param versions the versions of this function, of Java and so on, for the proof
 */
public record Prover(VaultId vault, ProofSettings settings, IsolatedRestore isolated, Login login,
        Map<String, String> versions) {
    private static final Logger LOG = LoggerFactory.getLogger(Prover.class);

    /** Counting keys takes a call for each folder, so it has a limit. */
    private static final Duration COUNTING = Duration.ofSeconds(10);

    private static final Duration LOOK = Duration.ofMillis(200);

    /** An invalid token. */
    private static final Secret NOBODY = Secret.of("nobody");

    /** A restored engine answers 400 for a moment after its node became active. */
    private static final Duration READY = Duration.ofSeconds(10);

    private record ReadBack(String clusterId, long index, Optional<RestoreEffects> effects, Optional<Counts> counts,
            WayIn wayIn) {}

    /**
     * A proof and what it needed.
     *
     * @param peakScratchBytes the largest size that the server's files had
     */
    public record Outcome(Proof proof, long peakScratchBytes) {}

    /**
     * Proves {@code snapshot}.
     *
     * @param attempt the first is 1
     * @throws Failure if a bucket or Secrets Manager doesn't answer; then nothing was proven
     */
    public Outcome prove(Manifest snapshot, int attempt, Deadline deadline) {
        IsolatedRestore.Progress progress = isolated.progress(deadline);
        Optional<ReadBack> read = Optional.empty();
        Optional<Reason> reason = Optional.empty();
        Optional<String> detail = Optional.empty();
        try {
            read = Optional.of(
                    isolated.use(snapshot, deadline, progress, node -> readBack(node, snapshot, deadline, progress)));
            detail = lacking(snapshot);
        } catch (IsolatedRestore.RestoreException e) {
            reason = Optional.of(e.reason());
            detail = Optional.of(e.detail());
        }
        Map<String, String> all = new TreeMap<>(versions);
        all.put("serverSha256", settings.server().sha256());
        progress.version().ifPresent(version -> all.put("server", version));
        return new Outcome(new Proof(snapshot.id(), vault, reason.map(Reason::verdict).orElse(Verdict.PROVEN), reason,
                detail, deadline.clock().instant(), settings.bucket().region(), attempt, progress.sha256(),
                read.map(ReadBack::index), read.map(ReadBack::clusterId), read.flatMap(ReadBack::counts),
                read.flatMap(ReadBack::effects), progress.stages(),
                Optional.of(progress.peakMemoryBytes()).filter(peak -> peak > 0), all, read.map(ReadBack::wayIn)),
                progress.peakScratchBytes());
    }

    /** The proof's own server could restore it. Says why a server of the DR side may not. */
    private static Optional<String> lacking(Manifest snapshot) {
        String lacking = snapshot.standby()
                .map(node -> String.join(" ",
                        RestoreFit.sentences(snapshot.needs(), node, Consequence.NEVER_SERVES, Consequence.LOCKS_OUT)))
                .orElse("");
        return lacking.isEmpty() ? Optional.empty() : Optional.of("The DR side isn't ready for it. " + lacking);
    }

    private ReadBack readBack(VaultClient node, Manifest snapshot, Deadline deadline,
            IsolatedRestore.Progress progress) {
        progress.enter("read back");
        try (Login.Session session = session(node, snapshot)) {
            Secret token = session.token();
            canary(node, token, snapshot, deadline);
            long index = node.leader().committedIndex().orElse(0);
            if (index < snapshot.index()) {
                throw new IsolatedRestore.RestoreException(Reason.INDEX_TOO_LOW,
                        "the restored server's index is %d, the manifest's %d".formatted(index, snapshot.index()));
            }
            progress.enter("count");
            // First, because the restored server is already removing leases that expired since the snapshot.
            Optional<RestoreEffects> effects = counted("does outside the cluster",
                    () -> EffectsCount.of(node, token, deadline.within(COUNTING)));
            Optional<Counts> counts = counted("holds", () -> counts(node, token, deadline.within(COUNTING)));
            progress.enter("way in");
            return new ReadBack(snapshot.clusterId(), index, effects, counts, wayIn(node, token, snapshot));
        }
    }

    private Login.Session session(VaultClient node, Manifest snapshot) {
        try {
            return login.to(settings.login(), node, Login.Intent.PROVE, snapshot.login(Login.Intent.PROVE));
        } catch (Failure.Terminal e) {
            throw refused(e);
        }
    }

    private static IsolatedRestore.RestoreException refused(Failure e) {
        return new IsolatedRestore.RestoreException(Reason.LOGIN_REFUSED,
                "the restored server refused the login %s: %s".formatted(Login.Intent.PROVE, e.getMessage()));
    }

    private static void canary(VaultClient node, Secret token, Manifest snapshot, Deadline deadline) {
        Optional<String> nonce = deadline.within(READY)
                .poll(LOOK, () -> nonce(node, token))
                .orElseThrow(() -> new Failure.Retryable("read the canary of a restored server",
                        "its engine wasn't ready in time", "It is tried again"));
        if (nonce.isEmpty()) {
            throw new IsolatedRestore.RestoreException(Reason.CANARY_MISSING, "the restored server has no canary");
        }
        if (!nonce.get().equals(snapshot.nonce())) {
            throw new IsolatedRestore.RestoreException(Reason.CANARY_OLD,
                    "the restored canary isn't this snapshot's: it was written by another run");
        }
    }

    /** The nonce of the canary, which may not exist. Empty while the engine isn't ready. */
    private static Optional<Optional<String>> nonce(VaultClient node, Secret token) {
        try {
            return Optional.of(Canary.nonce(node, token));
        } catch (Failure.Retryable e) {
            return Optional.empty();
        } catch (Failure.Terminal e) {
            throw refused(e);
        }
    }

    /** Counts are useful, but a proof is valid without them. */
    private static <T> Optional<T> counted(String what, Supplier<T> count) {
        try {
            return Optional.of(count.get());
        } catch (Failure e) {
            LOG.warn("What the restored server {} couldn't be counted: {}", what, e.getMessage());
            return Optional.empty();
        }
    }

    /** A proof is valid without this too: applications don't need an administrator. */
    private static WayIn wayIn(VaultClient node, Secret token, Manifest snapshot) {
        boolean breakGlass = snapshot.login(Login.Intent.BREAK_GLASS)
                .filter(accessor -> knows(node, token, accessor))
                .isPresent();
        if (breakGlass
                && (makesRoot(node, token, "sys/generate-root-token") || makesRoot(node, token, "sys/generate-root"))) {
            return WayIn.LOGIN;
        }
        return makesRoot(node, NOBODY, "sys/generate-root") ? WayIn.RECOVERY_KEYS : WayIn.NONE;
    }

    /** Whether the restored server knows the secret id of the login {@code break-glass}. */
    private static boolean knows(VaultClient node, Secret token, String accessor) {
        return accepted(() -> node.write(token,
                "auth/" + Login.MOUNT + "/role/" + Login.Intent.BREAK_GLASS.role() + "/secret-id-accessor/lookup",
                Map.of("secret_id_accessor", accessor)));
    }

    /** Whether {@code token} may begin to generate a root token. Cancels it at once. */
    private static boolean makesRoot(VaultClient node, Secret token, String path) {
        return accepted(() -> {
            node.write(token, path + "/attempt", Map.of());
            node.delete(token, path + "/attempt");
        });
    }

    private static boolean accepted(Runnable call) {
        try {
            call.run();
            return true;
        } catch (Failure e) {
            LOG.info("No way in: {}", e.getMessage());
            return false;
        }
    }

    private static Counts counts(VaultClient node, Secret token, Deadline limit) {
        JsonNode engines = node.read(token, "sys/mounts");
        long policies = node.list(token, "sys/policies/acl").size();
        long entities = node.list(token, "identity/entity/id").size();
        AtomicLong keys = new AtomicLong();
        boolean complete = true;
        for (String path : mounts(engines).toList()) {
            JsonNode engine = engines.path(path);
            boolean versioned = engine.path("type").asText().equals("kv")
                    && engine.path("options").path("version").asText().equals("2");
            if (versioned && !path.equals(Canary.MOUNT + "/")) {
                complete &= walk(node, token, path + "metadata/", limit, _ -> keys.incrementAndGet());
            }
        }
        return new Counts(mounts(engines).count(), mounts(node.read(token, "sys/auth")).count(), policies, entities,
                keys.get(), complete);
    }

    /** The paths in an answer of {@code sys/mounts} or {@code sys/auth}. */
    static Stream<String> mounts(JsonNode answer) {
        return answer.properties().stream().map(Map.Entry::getKey).filter(path -> path.endsWith("/"));
    }

    /**
     * Calls {@code each} for everything below {@code root}, folder by folder.
     *
     * @return false if time ran out or the login may not list everything
     */
    static boolean walk(VaultClient node, Secret token, String root, Deadline limit, Consumer<String> each) {
        Deque<String> folders = new ArrayDeque<>();
        folders.add(root);
        while (!folders.isEmpty()) {
            if (limit.passed()) {
                return false;
            }
            String folder = folders.remove();
            try {
                for (String key : node.list(token, folder)) {
                    if (key.endsWith("/")) {
                        folders.add(folder + key);
                    } else {
                        each.accept(folder + key);
                    }
                }
            } catch (Failure.Terminal e) {
                // Deeper than the policy reaches, or a name no path may hold.
                return false;
            }
        }
        return true;
    }
}
