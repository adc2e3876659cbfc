package io.vaultdr.vault;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Secret;

import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The API of one Vault or OpenBao node. Follows redirects only if a method says so. Every call has time-outs and throws
 * a {@link io.vaultdr.model.Failure}. A call that changes something and gets no answer throws {@code OutcomeUnknown}.
 */
public interface VaultClient {
    URI address();

    /**
     * {@code GET sys/health}. Returns any status that the node answers. Throws {@code Retryable} if there is no valid
     * answer.
     */
    Health health();

    SealStatus sealStatus();

    /** {@code GET sys/leader}. The answer is this node's view and may be old. */
    Leader leader();

    /** {@code GET sys/storage/raft/configuration}. */
    List<RaftServer> raftConfiguration(Secret token);

    /** {@code GET sys/storage/raft/autopilot/state}. */
    Autopilot autopilotState(Secret token);

    /**
     * {@code POST sys/storage/raft/remove-peer}. Removing one that isn't there changes nothing.
     *
     * @param nodeId the id that the server has in the Raft configuration
     * @see <a href="https://openbao.org/api-docs/system/storage/raft/#remove-a-node-from-raft-cluster">Remove a
     * node</a>
     */
    void removePeer(Secret token, String nodeId);

    /**
     * {@code PUT sys/step-down}: the active node stops leading.
     *
     * @see <a href="https://openbao.org/api-docs/system/step-down/">Step down</a>
     */
    void stepDown(Secret token);

    /** {@code PUT sys/init} with recovery shares, for a node whose seal unseals it by itself. */
    Initialized initialize(int recoveryShares, int recoveryThreshold);

    /**
     * {@code GET sys/storage/raft/snapshot}, as a stream. Read it at full speed and close it. Its reads throw
     * {@code IOException} if the answer breaks off, or stalls longer than {@code stall}.
     *
     * @param first how long the answer may take to begin. The server reads all of its data before that
     */
    InputStream snapshot(Secret token, Duration first, Duration stall);

    /**
     * {@code POST sys/storage/raft/snapshot}, without force. Returning means <em>verified, not restored</em>: the
     * caller waits for the cluster id and the canary.
     */
    void restore(Secret token, Path archive, Duration limit);

    /**
     * {@code POST sys/storage/raft/snapshot}, without force, from a stream. If a read throws, the request is aborted
     * and nothing is restored.
     *
     * @param bytes the archive's length
     * @throws io.vaultdr.model.Failure.OutcomeUnknown if no answer came
     */
    RestoreAnswer restore(Secret token, InputStream archive, long bytes, Duration limit);

    /** A server's answer to a restore. */
    enum RestoreAnswer {
        /** The archive is verified. The cluster id shows when it is restored. */
        VERIFIED,
        /** Its seal key doesn't open the archive's sums. */
        KEY_REFUSED,
        /** The server refused for another reason and changed nothing. */
        REFUSED
    }

    /** {@code POST auth/vault-dr/login}. */
    Secret login(Secret roleId, Secret secretId);

    /**
     * {@code POST auth/<mount>/login} of an AWS auth method.
     *
     * @param signed the body, with the signed request
     */
    Secret loginByAws(String mount, Secret signed);

    /** {@code POST auth/token/revoke-self}. */
    void revokeSelf(Secret token);

    /** {@code GET <mount>/data/<path>} of a KV version 2 engine: newest version, empty if none. */
    Optional<KvVersion> readKv(Secret token, String mount, String path);

    /**
     * {@code GET <mount>/data/<path>} of a KV version 2 engine, unchanged. It has {@code metadata}, and {@code data}
     * unless the newest version was deleted. Empty if the path doesn't exist. Holds secrets.
     */
    Optional<JsonNode> newestKv(Secret token, String mount, String path);

    /**
     * {@code POST <mount>/data/<path>} with check-and-set.
     *
     * @param current the version that is replaced; 0: there must be none
     * @return the new version's number
     * @throws io.vaultdr.model.Failure.Terminal if the newest version isn't {@code current}
     */
    long writeKv(Secret token, String mount, String path, JsonNode data, long current);

    /** {@code POST <mount>/data/<path>}; the new version's number. */
    long writeKv(Secret token, String mount, String path, Map<String, String> data);

    /**
     * {@code GET <mount>/metadata/<path>} and {@code GET <mount>/data/<path>?version=…} of a KV version 2 engine,
     * unchanged. Empty if it doesn't exist. Holds secrets.
     *
     * @param version of the data; empty: the metadata
     */
    Optional<JsonNode> readKv(Secret token, String mount, String path, OptionalLong version);

    /** {@code GET v1/<path>}, up to 1 MiB. Returns the answer's {@code data}, or all of it if it has none. */
    JsonNode read(Secret token, String path);

    /** As {@link #read}; empty if the path doesn't exist. */
    Optional<JsonNode> find(Secret token, String path);

    /**
     * {@code GET auth/token/lookup-self}: whether the server knows {@code token}, which has to be allowed to ask.
     *
     * @see <a href="https://openbao.org/api-docs/auth/token/#lookup-a-token-self">Look a token up</a>
     */
    boolean knows(Secret token);

    /**
     * {@code POST v1/<path>}.
     *
     * @return the answer's {@code data}, or all of it if it has none; it may hold secrets
     * @throws io.vaultdr.model.Failure.OutcomeUnknown if no answer came
     */
    JsonNode write(Secret token, String path, Map<String, ?> body);

    /** {@code DELETE v1/<path>}. */
    void delete(Secret token, String path);

    /** {@code LIST <path>}: its keys; none if the path doesn't exist. */
    List<String> list(Secret token, String path);

    /** {@code GET sys/audit}: the devices by their paths, each with a slash at its end. */
    Map<String, AuditDevice> auditDevices(Secret token);

    /**
     * A node's health.
     *
     * @param status the HTTP status, whose meanings are in {@link NodeStatus}
     */
    record Health(int status, NodeStatus meaning, Optional<String> version, Optional<String> clusterId) {}

    /** What a status of {@code sys/health} means. */
    enum NodeStatus {
        ACTIVE, STANDBY, PERFORMANCE_STANDBY, DR_SECONDARY, UNHEALTHY_STANDBY, NOT_INITIALISED, SEALED, REMOVED, UNKNOWN
    }

    /**
     * {@code sys/seal-status}.
     *
     * @param type such as {@code awskms}, or {@link #UNKNOWN_TYPE}
     */
    record SealStatus(String type, boolean initialised, boolean sealed, Optional<String> version,
            Optional<String> clusterId) {
        /** An initialised Vault before 1.15 doesn't report the type of its auto-unseal. */
        public static final String UNKNOWN_TYPE = "unknown";
    }

    /**
     * {@code sys/leader}.
     *
     * @param address the leader's API address, empty without one
     * @param activeTime since when this node is the leader; changes on a restart
     */
    record Leader(boolean self, Optional<URI> address, Optional<Instant> activeTime, OptionalLong committedIndex) {}

    record RaftServer(String nodeId, String address, boolean leader, boolean voter) {}

    /**
     * Autopilot's view, up to five seconds old.
     *
     * @param nonVoters the ids of the demoted servers; a server that is still joining isn't among them
     * @param healthyServers the ids of the servers that it hears from and that keep up
     * @param versions of the servers, by their ids
     */
    record Autopilot(boolean healthy, List<String> voters, List<String> nonVoters, Set<String> healthyServers,
            Map<String, String> versions) {}

    /** What {@code sys/init} gave: keys and root token, which stay in memory. */
    record Initialized(Secret rootToken, List<Secret> recoveryKeys) {}

    record KvVersion(long version, Map<String, String> data) {
        @Override
        public String toString() {
            return "KvVersion[version=" + version + ", data=[secret]]";
        }
    }

    /**
     * An audit device, as a server's configuration declares it or its API reports it. A server compares all of this
     * with its configuration when it becomes active, and stays a standby if anything differs.
     *
     * @param options as they were given; what may hold a secret is {@link #WITHHELD}
     * @param local whether it isn't replicated (Vault Enterprise)
     * @see <a href="https://openbao.org/docs/configuration/audit/">Audit blocks</a>
     */
    record AuditDevice(String type, String description, Map<String, String> options, boolean local) {
        /** Stands for a value that isn't kept. */
        public static final String WITHHELD = "(withheld)";

        /** Secret options of the type {@code http}: a log service's address and headers often contain its key. */
        private static final Set<String> SECRETS = Set.of("uri", "headers");

        public AuditDevice {
            Map<String, String> kept = new TreeMap<>(options);
            kept.replaceAll((name, value) -> type.equals("http") && SECRETS.contains(name) ? WITHHELD : value);
            options = Collections.unmodifiableMap(kept);
        }

        /** The file that it writes, if it writes one. */
        public Optional<String> filePath() {
            return Optional.ofNullable(options.get("file_path"));
        }
    }
}
