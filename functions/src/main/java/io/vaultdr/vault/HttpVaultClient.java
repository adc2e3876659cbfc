package io.vaultdr.vault;

import static com.fasterxml.jackson.databind.node.MissingNode.getInstance;

import com.fasterxml.jackson.databind.JsonNode;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.Json;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * {@link VaultClient} by {@code java.net.http}. Messages never quote an answer, because it may contain tokens.
 *
 * @param http for all calls except snapshots
 * @param byLiteral whether it connects by IP address. With a host name, the JDK would send that name in the handshake
 * instead of the configured server name
 */
record HttpVaultClient(URI address, HttpClient http, StreamedResponses longAnswers, boolean byLiteral,
        HttpVaultClients.Limits limits) implements VaultClient {
    /** The largest JSON answer that is read. */
    private static final long LARGEST_ANSWER = 1 << 20;

    /** Half a million keys. */
    private static final long LARGEST_LIST = 32 << 20;

    /** Long, because a lost answer would lose the only copy of the keys. */
    private static final Duration INIT = Duration.ofSeconds(60);

    private static final String SNAPSHOT = "sys/storage/raft/snapshot";

    @Override
    public Health health() {
        Call call = Call.read("sys/health", null);
        HttpResponse<byte[]> response = send(call);
        JsonNode body = json(call, response);
        if (!body.path("initialized").isBoolean()) {
            throw noJson(call, response.statusCode());
        }
        boolean serves = body.path("initialized").asBoolean() && !body.path("sealed").asBoolean();
        return new Health(response.statusCode(), meaning(response.statusCode(), serves), text(body, "version"),
                text(body, "cluster_id"));
    }

    /**
     * What a status of {@code sys/health} means.
     *
     * @param serves whether the body agrees that the node is initialised and unsealed; if it doesn't, a 200 comes from
     * a proxy and means nothing
     */
    static NodeStatus meaning(int status, boolean serves) {
        return switch (status) {
            case 200 -> serves ? NodeStatus.ACTIVE : NodeStatus.UNKNOWN;
            case 429 -> NodeStatus.STANDBY;
            case 472 -> NodeStatus.DR_SECONDARY;
            case 473 -> NodeStatus.PERFORMANCE_STANDBY;
            case 474 -> NodeStatus.UNHEALTHY_STANDBY;
            case 501 -> NodeStatus.NOT_INITIALISED;
            case 503 -> NodeStatus.SEALED;
            case 530 -> NodeStatus.REMOVED;
            default -> NodeStatus.UNKNOWN;
        };
    }

    @Override
    public SealStatus sealStatus() {
        JsonNode body = ask(Call.read("sys/seal-status", null));
        String type = body.path("type").asText();
        // Vault before 1.15 reports the type of its recovery keys there.
        boolean unknown = type.equals("shamir") && body.path("recovery_seal").asBoolean();
        return new SealStatus(unknown ? SealStatus.UNKNOWN_TYPE : type, body.path("initialized").asBoolean(),
                body.path("sealed").asBoolean(), text(body, "version"), text(body, "cluster_id"));
    }

    @Override
    public Leader leader() {
        Call call = Call.read("sys/leader", null);
        JsonNode body = ask(call);
        return new Leader(body.path("is_self").asBoolean(), text(body, "leader_address").map(it -> uri(call, it)),
                text(body, "active_time").flatMap(HttpVaultClient::time), number(body, "raft_committed_index"));
    }

    @Override
    public List<RaftServer> raftConfiguration(Secret token) {
        Call call = Call.read("sys/storage/raft/configuration", token);
        JsonNode servers = ask(call).path("data").path("config").path("servers");
        if (!servers.isArray()) {
            throw noJson(call, 200);
        }
        return servers.valueStream()
                .map(server -> new RaftServer(server.path("node_id").asText(), server.path("address").asText(),
                        server.path("leader").asBoolean(), server.path("voter").asBoolean()))
                .toList();
    }

    @Override
    public Autopilot autopilotState(Secret token) {
        Call call = Call.read("sys/storage/raft/autopilot/state", token);
        JsonNode data = ask(call).path("data");
        if (!data.path("healthy").isBoolean()) {
            throw noJson(call, 200);
        }
        Set<Map.Entry<String, JsonNode>> servers = data.path("servers").properties();
        Set<String> healthy = servers.stream()
                .filter(it -> it.getValue().path("healthy").asBoolean())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
        Map<String, String> versions = servers.stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, it -> it.getValue().path("version").asText()));
        return new Autopilot(data.path("healthy").asBoolean(), strings(data.path("voters")),
                strings(data.path("non_voters")), healthy, versions);
    }

    @Override
    public void removePeer(Secret token, String nodeId) {
        ask(Call.change("POST", "sys/storage/raft/remove-peer", token, Map.of("server_id", nodeId)));
    }

    @Override
    public void stepDown(Secret token) {
        ask(Call.change("PUT", "sys/step-down", token, Map.of()));
    }

    @Override
    public Initialized initialize(int recoveryShares, int recoveryThreshold) {
        Call call = Call.change("PUT", "sys/init", null,
                Map.of("recovery_shares", recoveryShares, "recovery_threshold", recoveryThreshold));
        JsonNode body = accepted(call, send(call, LARGEST_ANSWER, INIT));
        return new Initialized(secret(call, body, "root_token"),
                strings(body.path("recovery_keys")).stream().map(Secret::of).toList());
    }

    @Override
    public InputStream snapshot(Secret token, Duration first, Duration stall) {
        Call call = Call.read(SNAPSHOT, token);
        StreamedResponses.Answer answer = begin(call, token, first, stall);
        if (answer.status() == 307) {
            close(answer.body());
            HttpVaultClient active = new HttpVaultClient(redirected(call, answer.location()), http, longAnswers,
                    byLiteral, limits);
            answer = active.begin(call, token, first, stall);
        }
        if (answer.status() != 200) {
            close(answer.body());
            throw refused(call, answer.status());
        }
        return answer.body();
    }

    private StreamedResponses.Answer begin(Call call, Secret token, Duration first, Duration stall) {
        return within(call, first, () -> longAnswers.get(target(call.path(), call.query()), token, stall));
    }

    @Override
    public void restore(Secret token, Path archive, Duration limit) {
        BodyPublisher body;
        try {
            body = BodyPublishers.ofFile(archive);
        } catch (FileNotFoundException e) {
            throw new Failure.Terminal("restore " + archive, "the file can't be read",
                    "Load the snapshot into that file first", e);
        }
        Call call = new Call("POST", SNAPSHOT, Effect.RESTORES, token, body);
        HttpResponse<byte[]> response = send(call, LARGEST_ANSWER, limit);
        if (response.statusCode() / 100 != 2) {
            throw refused(call, response.statusCode());
        }
    }

    @Override
    public RestoreAnswer restore(Secret token, InputStream archive, long bytes, Duration limit) {
        BodyPublisher body = BodyPublishers.fromPublisher(BodyPublishers.ofInputStream(() -> archive), bytes);
        Call call = new Call("POST", SNAPSHOT, Effect.RESTORES, token, body);
        int status = send(call, LARGEST_ANSWER, limit).statusCode();
        return status / 100 == 2 ? RestoreAnswer.VERIFIED
                : status == 400 ? RestoreAnswer.KEY_REFUSED
                : RestoreAnswer.REFUSED;
    }

    @Override
    public Optional<JsonNode> readKv(Secret token, String mount, String path, OptionalLong version) {
        Call call = Call.read(version.isPresent() ? mount + "/data/" + path : mount + "/metadata/" + path, token);
        if (version.isPresent()) {
            call = call.asking("version=" + version.getAsLong());
        }
        HttpResponse<byte[]> response = send(call);
        if (response.statusCode() == 404 && response.body().length == 0) {
            return Optional.empty();
        }
        JsonNode body = json(call, response);
        // For a deleted version the server answers 404, with its metadata.
        if (response.statusCode() != 404 && response.statusCode() != 200) {
            throw refused(call, response.statusCode());
        }
        return Optional.of(body.path("data")).filter(JsonNode::isObject);
    }

    @Override
    public JsonNode read(Secret token, String path) {
        return data(ask(Call.read(path, token)));
    }

    @Override
    public Optional<JsonNode> find(Secret token, String path) {
        Call call = Call.read(path, token);
        HttpResponse<byte[]> response = send(call);
        return response.statusCode() == 404 ? Optional.empty() : Optional.of(data(accepted(call, response)));
    }

    @Override
    public boolean knows(Secret token) {
        Call call = Call.read("auth/token/lookup-self", token);
        HttpResponse<byte[]> response = send(call);
        if (response.statusCode() == 403) {
            return false;
        }
        accepted(call, response);
        return true;
    }

    @Override
    public JsonNode write(Secret token, String path, Map<String, ?> body) {
        return data(ask(Call.change("POST", path, token, body)));
    }

    @Override
    public void delete(Secret token, String path) {
        ask(Call.change("DELETE", path, token, Map.of()));
    }

    private static JsonNode data(JsonNode body) {
        return body.path("data").isObject() ? body.path("data") : body;
    }

    @Override
    public List<String> list(Secret token, String path) {
        Call call = Call.read(path, token).asking("list=true");
        HttpResponse<byte[]> response = send(call, LARGEST_LIST, limits.answer());
        return response.statusCode() == 404 ? List.of() : strings(accepted(call, response).path("data").path("keys"));
    }

    @Override
    public Secret login(Secret roleId, Secret secretId) {
        Call call = new Call("POST", "auth/" + Login.MOUNT + "/login", Effect.HARMLESS, null,
                json(Map.of("role_id", roleId.reveal(), "secret_id", secretId.reveal())));
        return secret(call, ask(call).path("auth"), "client_token");
    }

    @Override
    public Secret loginByAws(String mount, Secret signed) {
        Call call = new Call("POST", "auth/" + mount + "/login", Effect.HARMLESS, null,
                BodyPublishers.ofString(signed.reveal()));
        HttpResponse<byte[]> response = send(call);
        if (response.statusCode() == 400 || response.statusCode() == 403) {
            throw AwsRefusal.failure(tried(call), response.statusCode(),
                    new String(response.body(), StandardCharsets.UTF_8));
        }
        return secret(call, accepted(call, response).path("auth"), "client_token");
    }

    private Secret secret(Call call, JsonNode node, String field) {
        return Secret.of(text(node, field).orElseThrow(() -> noJson(call, 200)));
    }

    @Override
    public void revokeSelf(Secret token) {
        ask(new Call("POST", "auth/token/revoke-self", Effect.HARMLESS, token, BodyPublishers.noBody()));
    }

    @Override
    public Optional<KvVersion> readKv(Secret token, String mount, String path) {
        Call call = Call.read(mount + "/data/" + path, token);
        HttpResponse<byte[]> response = send(call);
        if (response.statusCode() == 404) {
            return Optional.empty();
        }
        ready(call, response);
        JsonNode data = accepted(call, response).path("data");
        if (!data.path("data").isObject()) {
            throw noJson(call, response.statusCode());
        }
        return Optional.of(new KvVersion(data.path("metadata").path("version").asLong(), texts(data.path("data"))));
    }

    @Override
    public Optional<JsonNode> newestKv(Secret token, String mount, String path) {
        Call call = Call.read(mount + "/data/" + path, token);
        HttpResponse<byte[]> response = send(call);
        // For a deleted secret the server answers 404, with its metadata.
        if (response.statusCode() == 404) {
            return Optional.of(json(call, response).path("data")).filter(JsonNode::isObject);
        }
        ready(call, response);
        return Optional.of(accepted(call, response).path("data"));
    }

    @Override
    public long writeKv(Secret token, String mount, String path, JsonNode data, long current) {
        Call call = Call.change("POST", mount + "/data/" + path, token,
                Map.of("options", Map.of("cas", current), "data", data));
        HttpResponse<byte[]> response = send(call);
        if (response.statusCode() == 400) {
            throw new Failure.Terminal(tried(call), "status 400",
                    "Somebody wrote there since version " + current + ": look again");
        }
        return version(call, response);
    }

    @Override
    public long writeKv(Secret token, String mount, String path, Map<String, String> data) {
        Call call = Call.change("POST", mount + "/data/" + path, token, Map.of("data", data));
        HttpResponse<byte[]> response = send(call);
        ready(call, response);
        return version(call, response);
    }

    private long version(Call call, HttpResponse<byte[]> response) {
        JsonNode version = accepted(call, response).path("data").path("version");
        if (!version.isNumber()) {
            throw noJson(call, 200);
        }
        return version.asLong();
    }

    /** A KV engine answers 400 just after it was mounted or its node started. */
    private void ready(Call call, HttpResponse<byte[]> response) {
        if (response.statusCode() == 400) {
            throw new Failure.Retryable(tried(call), "status 400",
                    "The KV engine isn't ready yet or isn't of version 2: try again, then look at the mount's options");
        }
    }

    @Override
    public Map<String, AuditDevice> auditDevices(Secret token) {
        Map<String, AuditDevice> devices = new LinkedHashMap<>();
        ask(Call.read("sys/audit", token)).path("data")
                .properties()
                .forEach(device -> devices.put(device.getKey(), auditDevice(device.getValue())));
        return devices;
    }

    private static AuditDevice auditDevice(JsonNode device) {
        return new AuditDevice(device.path("type").asText(), device.path("description").asText(),
                texts(device.path("options")), device.path("local").asBoolean());
    }

    @Override
    public String toString() {
        return address.toString();
    }

    /** What a call changes on the server. Decides what a lost answer means. */
    private enum Effect {
        NONE,
        /** It may be repeated. */
        HARMLESS, CHANGES, RESTORES
    }

    private record Call(String method, String path, Effect effect, @Nullable Secret token, BodyPublisher body,
            @Nullable String query) {
        Call(String method, String path, Effect effect, @Nullable Secret token, BodyPublisher body) {
            this(method, path, effect, token, body, null);
        }

        Call asking(String more) {
            return new Call(method, path, effect, token, body, more);
        }

        static Call read(String path, @Nullable Secret token) {
            return new Call("GET", path, Effect.NONE, token, BodyPublishers.noBody());
        }

        static Call change(String method, String path, @Nullable Secret token, Map<String, ?> body) {
            return new Call(method, path, Effect.CHANGES, token, json(body));
        }

        boolean repeatable() {
            return effect == Effect.NONE || effect == Effect.HARMLESS;
        }
    }

    private JsonNode ask(Call call) {
        return accepted(call, send(call));
    }

    private JsonNode accepted(Call call, HttpResponse<byte[]> response) {
        if (response.statusCode() == 429 && new String(response.body(), StandardCharsets.UTF_8).contains("quota")) {
            // A standby answers 429 too.
            throw new Failure.Retryable(tried(call), "a quota of the cluster refused it",
                    "Raise the rate limit or lease count quota for this path (sys/quotas), or try again later");
        }
        if (response.statusCode() / 100 != 2) {
            throw refused(call, response.statusCode());
        }
        return response.body().length == 0 ? getInstance() : json(call, response);
    }

    private HttpResponse<byte[]> send(Call call) {
        return send(call, LARGEST_ANSWER, limits.answer());
    }

    /** Sends the call and waits up to {@code limit} for its whole answer of at most {@code largest} bytes. */
    private HttpResponse<byte[]> send(Call call, long largest, Duration limit) {
        return within(call, limit,
                () -> http.send(request(call), BodyHandlers.limiting(BodyHandlers.ofByteArray(), largest)));
    }

    /** On a thread of its own, because looking up a name can't be given a time-out. */
    private <T> T within(Call call, Duration limit, Callable<T> ask) {
        FutureTask<T> answer = new FutureTask<>(ask);
        Thread.ofVirtual().name(call.method() + " " + call.path()).start(answer);
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            if (!answer.cancel(true) && answer.state() == Future.State.SUCCESS) {
                // The answer arrived just now. Without this, its body would stay open.
                return answer.resultNow();
            }
            throw lost(call, "no whole answer within " + limit);
        } catch (InterruptedException e) {
            answer.cancel(true);
            Thread.currentThread().interrupt();
            throw lost(call, "interrupted");
        } catch (ExecutionException e) {
            throw failed(call, e.getCause());
        }
    }

    private HttpRequest request(Call call) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(target(call.path(), call.query()))
                .method(call.method(), call.body());
        if (call.token() != null) {
            request.header("X-Vault-Token", call.token().reveal());
        }
        return request.build();
    }

    private URI target(String path, @Nullable String query) throws IOException {
        String host = byLiteral ? InetAddress.getByName(address.getHost()).getHostAddress() : address.getHost();
        try {
            URI target = new URI(address.getScheme(), null, host, address.getPort(), "/v1/" + path, query, null);
            // The client sends letters beyond ASCII as question marks.
            return URI.create(target.toASCIIString());
        } catch (URISyntaxException e) {
            throw new UnknownHostException(address.toString());
        }
    }

    private URI redirected(Call call, Optional<String> location) {
        Optional<URI> target = location.map(it -> uri(call, it));
        if (target.isEmpty() || !address.getScheme().equals(target.get().getScheme())) {
            throw new Failure.Terminal(tried(call), "status 307 to another scheme or to nowhere",
                    "Set api_addr on every node to its own " + address.getScheme() + " address");
        }
        return target.get();
    }

    private Failure failed(Call call, @Nullable Throwable cause) {
        for (Throwable at = cause; at != null; at = at.getCause()) {
            if (at instanceof CertificateException) {
                return new Failure.Terminal(tried(call), "the server's certificate isn't trusted",
                        "Compare ca and serverName in the configuration with the node's certificate", cause);
            }
        }
        if (cause instanceof HttpConnectTimeoutException) {
            return new Failure.Retryable(tried(call), "no connection within " + limits.connect(),
                    "Check that the node runs and that the network lets this function reach it", cause);
        }
        if (cause instanceof ConnectException || cause instanceof UnknownHostException) {
            return new Failure.Retryable(tried(call),
                    cause instanceof ConnectException
                            ? "the connection was refused or the name isn't known"
                            : "the name isn't known",
                    "Check that the node runs, its address, and that the name can be looked up", cause);
        }
        if (Handshake.lacksCertificate(cause)
                || (cause instanceof IOException && !(cause instanceof HttpTimeoutException)
                        && call.path().startsWith("sys/health") && Handshake.demandsCertificate(address, http))) {
            return new Failure.Terminal(tried(call), "the listener demands a client certificate",
                    "vault-dr has none: give it a listener without tls_require_and_verify_client_cert", cause);
        }
        // The request wasn't sent. Later TLS errors are wrapped in another IOException.
        if (cause instanceof SSLException) {
            return new Failure.Retryable(tried(call), "no TLS connection",
                    "Check that the node speaks TLS on this port", cause);
        }
        if (cause instanceof IOException) {
            // Its message may quote what the server sent, so only its kind is passed on.
            return lost(call, "the answer broke off or was none (" + cause.getClass().getSimpleName() + ")");
        }
        throw new IllegalStateException(tried(call), cause);
    }

    private Failure refused(Call call, int status) {
        String seen = "status " + status;
        return switch (status) {
            case 403 -> new Failure.Terminal(tried(call), seen,
                    (call.path().endsWith("/login")
                            ? "The login is locked after wrong secret ids"
                            : "The token is not valid there or its policy doesn't allow it")
                            + ": run ./vault-dr setup and apply what it prints");
            case 307, 412, 429, 472, 473, 474, 503, 530 ->
                new Failure.Retryable(tried(call), seen, "Ask the active node, once there is one");
            case 500, 502, 504 -> switch (call.effect()) {
                case NONE, HARMLESS -> new Failure.Retryable(tried(call), seen, "Read the server's log for the reason");
                case CHANGES -> new Failure.OutcomeUnknown(tried(call), seen, "Read back whether it was done");
                case RESTORES -> status == 500
                        ? new Failure.Terminal(tried(call), seen,
                                "The server refused the archive and is unharmed: its log says why; take the snapshot"
                                        + " before this one")
                        : lost(call, seen);
            };
            case 400 -> new Failure.Terminal(tried(call), seen, switch (call.effect()) {
                case RESTORES -> "The archive needs another seal key, or it is damaged:"
                        + " compare the manifest's seal with the server's";
                case HARMLESS -> "The login isn't known there: run ./vault-dr setup and apply what it prints";
                case NONE, CHANGES -> "The server doesn't accept this call: check its edition, version and state";
            });
            default -> new Failure.Terminal(tried(call), seen,
                    "Check that this is a node's own API address, and its edition and version");
        };
    }

    private Failure lost(Call call, String seen) {
        return call.repeatable()
                ? new Failure.Retryable(tried(call), seen, "Check the node, and the network on the way to it")
                : new Failure.OutcomeUnknown(tried(call), seen, "Read back whether it was done before doing it again");
    }

    private Failure noJson(Call call, int status) {
        return lost(call, "status " + status + " with a body that isn't Vault's");
    }

    private String tried(Call call) {
        return call.method() + " " + call.path() + " on " + address;
    }

    private JsonNode json(Call call, HttpResponse<byte[]> response) {
        try {
            JsonNode body = Json.MAPPER.readTree(response.body());
            if (body.isObject()) {
                return body;
            }
        } catch (IOException e) {
            // Not kept as the cause: the parser quotes what it read.
            throw noJson(call, response.statusCode());
        }
        throw noJson(call, response.statusCode());
    }

    private static BodyPublisher json(Map<String, ?> body) {
        return BodyPublishers.ofString(Json.text(body));
    }

    private URI uri(Call call, String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw new Failure.Terminal(tried(call), "it names an invalid address",
                    "Set api_addr on every node to its own API address");
        }
    }

    private static Optional<String> text(JsonNode node, String field) {
        JsonNode value = node.path(field);
        return value.isTextual() && !value.asText().isEmpty() ? Optional.of(value.asText()) : Optional.empty();
    }

    private static OptionalLong number(JsonNode node, String field) {
        JsonNode value = node.path(field);
        return value.isNumber() ? OptionalLong.of(value.asLong()) : OptionalLong.empty();
    }

    /** Go's zero time means that there is none. */
    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(OffsetDateTime.parse(text).toInstant()).filter(Instant.EPOCH::isBefore);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    private static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new LinkedHashMap<>();
        object.properties().forEach(field -> texts.put(field.getKey(), field.getValue().asText()));
        return texts;
    }

    private void close(InputStream in) {
        try {
            in.close();
        } catch (IOException e) {
            throw new Failure.Retryable("GET " + SNAPSHOT + " on " + address, "the connection broke", "Try again", e);
        }
    }
}
