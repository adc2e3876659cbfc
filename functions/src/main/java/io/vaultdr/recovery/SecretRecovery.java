package io.vaultdr.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof.Reason;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Recovers one secret from a snapshot without touching the live cluster. It restores the snapshot in isolation, reads
 * all versions of one KV version 2 secret there, and writes them to one encrypted object in a bucket. The values go
 * nowhere else.
 */
public record SecretRecovery(ProofSettings settings, SnapshotStore store, IsolatedRestore isolated, Login login,
        RecoveredObjects objects) {
    private static final Logger LOG = LoggerFactory.getLogger(SecretRecovery.class);

    /** At least two segments; none is empty, {@code .} or {@code ..}. */
    private static final Pattern PATH = Pattern.compile("(?!(.*/)?\\.{0,2}(/|$))\\P{Cntrl}+/\\P{Cntrl}+");

    private static final int KV_VERSION = 2;

    /** Stores recovered secrets. */
    public interface RecoveredObjects {
        /**
         * Writes {@code json} under {@code key}, encrypted with KMS.
         *
         * @throws Failure if it isn't written, or not encrypted with KMS
         */
        void put(String key, byte[] json);
    }

    /**
     * A request.
     *
     * @param snapshot its id
     * @param path of the secret, mount first, as {@code secret/team/db}
     * @param requestedBy the name that the caller gave
     */
    public record Request(String snapshot, String path, String requestedBy) {
        public Request {
            if (snapshot.isBlank() || requestedBy.isBlank()) {
                throw new IllegalArgumentException("expected a snapshot's id, and requestedBy: who asks");
            }
            if (!PATH.matcher(path).matches()) {
                throw new IllegalArgumentException(
                        "read '" + path + "', expected the mount and the secret without /data/, as secret/team/db");
            }
        }
    }

    /**
     * The result, without any value of the secret.
     *
     * @param outcome {@code RECOVERED}, {@code NOTHING_THERE} or {@code FAILED}
     * @param bucket the bucket that has the object
     * @param key of the object
     * @param versions how many versions it holds with their values
     * @param reason why it failed
     * @param detail the reason as a sentence
     */
    public record Answer(String outcome, Optional<String> bucket, Optional<String> key, int versions,
            Optional<Reason> reason, Optional<String> detail) {}

    /**
     * Recovers a secret.
     *
     * @param id the id of the request; it names the object
     * @throws Failure.Terminal if the path isn't allowed or there is no such snapshot
     * @throws Failure if a bucket or Secrets Manager doesn't answer
     */
    public Answer recover(Request request, String id, Deadline deadline) {
        allowed(request.path());
        Manifest snapshot = store.committed(request.snapshot())
                .orElseThrow(() -> new Failure.Terminal("recover from snapshot " + request.snapshot(),
                        "there is none in " + store.region(), "./vault-dr snapshots lists them"));
        LOG.info("{} recovers {} from {} for {}", id, request.path(), snapshot.id(), request.requestedBy());
        IsolatedRestore.Progress progress = isolated.progress(deadline);
        Optional<ObjectNode> found;
        try {
            found = isolated.use(snapshot, deadline, progress, node -> read(node, snapshot, request));
        } catch (IsolatedRestore.RestoreException e) {
            return new Answer("FAILED", Optional.empty(), Optional.empty(), 0, Optional.of(e.reason()),
                    Optional.of(e.detail()));
        }
        if (found.isEmpty()) {
            return new Answer("NOTHING_THERE", Optional.empty(), Optional.empty(), 0, Optional.empty(),
                    Optional.of("the snapshot has nothing at %s: look in an older one".formatted(request.path())));
        }
        String key = "recovered/" + id;
        objects.put(key, found.get().toString().getBytes(StandardCharsets.UTF_8));
        return new Answer("RECOVERED", settings.recovered().map(bucket -> bucket.name()), Optional.of(key),
                found.get().path("versions").size(), Optional.empty(), Optional.empty());
    }

    private void allowed(String path) {
        boolean named = settings.recover()
                .stream()
                .anyMatch(allowed -> allowed.endsWith("*")
                        ? path.startsWith(allowed.substring(0, allowed.length() - 1))
                        : path.equals(allowed));
        if (!named) {
            throw new Failure.Terminal("recover " + path,
                    "prove.recover allows only " + String.join(", ", settings.recover()),
                    "Add the path there, deploy, and apply what ./vault-dr setup prints: snapshots"
                            + " taken since then know the login's new policy");
        }
    }

    private Optional<ObjectNode> read(VaultClient node, Manifest snapshot, Request request) {
        try (Login.Session session = login.to(settings.login(), node, Login.Intent.RECOVER,
                snapshot.login(Login.Intent.RECOVER))) {
            Secret token = session.token();
            JsonNode mount = node.read(token, "sys/internal/ui/mounts/" + request.path());
            String name = mount.path("path").asText();
            if (!mount.path("type").asText().equals("kv") || mount.path("options").path("version").asInt() != KV_VERSION
                    || !request.path().startsWith(name)) {
                throw new Failure.Terminal("recover " + request.path(), "its mount is no KV engine of version 2",
                        "Only those keep versions; restore the snapshot for anything else");
            }
            return read(node, token, name, request, snapshot);
        } catch (Failure.Terminal e) {
            throw new IsolatedRestore.RestoreException(Reason.LOGIN_REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private Optional<ObjectNode> read(VaultClient node, Secret token, String mount, Request request,
            Manifest snapshot) {
        String engine = mount.substring(0, mount.length() - 1);
        String path = request.path().substring(mount.length());
        Optional<JsonNode> metadata = node.readKv(token, engine, path, OptionalLong.empty());
        if (metadata.isEmpty()) {
            return Optional.empty();
        }
        ObjectNode all = Json.MAPPER.createObjectNode();
        all.put("snapshot", snapshot.id())
                .put("takenAt", snapshot.takenAt().toString())
                .put("path", request.path())
                .put("mount", engine)
                .put("requestedBy", request.requestedBy());
        all.set("metadata", metadata.get());
        ArrayNode versions = all.putArray("versions");
        metadata.get().path("versions").properties().forEach(version -> {
            // A deleted or destroyed version has no data. Its deletion_time doesn't show that: it may be in the future.
            node.readKv(token, engine, path, OptionalLong.of(Long.parseLong(version.getKey())))
                    .filter(read -> read.path("data").isObject())
                    .ifPresent(versions::add);
        });
        return Optional.of(all);
    }
}
