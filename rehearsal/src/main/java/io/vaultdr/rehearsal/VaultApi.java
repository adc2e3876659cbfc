package io.vaultdr.rehearsal;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.runtime.Json;
import io.vaultdr.testing.BaoServer.Answer;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * The HTTP API of Vault or OpenBao at one address.
 *
 * @param token empty for calls without one
 * @param patience after this time a call has failed
 */
public record VaultApi(HttpClient http, URI address, String token, Duration patience) {
    /** An API without a token; {@code trust} holds the servers' certificate authority. */
    public static VaultApi at(SSLContext trust, URI address) {
        return new VaultApi(client(trust, Duration.ofSeconds(5)), address, "", Duration.ofSeconds(5));
    }

    static HttpClient client(SSLContext trust, Duration patience) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(trust)
                .connectTimeout(patience)
                .build();
    }

    public VaultApi with(String other) {
        return new VaultApi(http, address, other, patience);
    }

    /**
     * Calls the API. The body of the answer is an empty object where it isn't JSON.
     *
     * @param path below {@code /v1/}
     * @param body sent as JSON, unless it is empty
     */
    public Answer call(String method, String path, Map<String, ?> body) throws IOException {
        var request = HttpRequest.newBuilder(address.resolve("/v1/" + path))
                .timeout(patience)
                .method(method,
                        body.isEmpty()
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofByteArray(Json.MAPPER.writeValueAsBytes(body)));
        if (!token.isEmpty()) {
            request.header("X-Vault-Token", token);
        }
        try {
            var answer = http.send(request.build(), BodyHandlers.ofString());
            String type = answer.headers().firstValue("Content-Type").orElse("");
            return new Answer(answer.statusCode(),
                    Json.MAPPER.readTree(type.startsWith("application/json") ? answer.body() : "{}"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** The same call, but the status is 0 without an answer. */
    public Answer attempt(String method, String path, Map<String, ?> body) {
        try {
            return call(method, path, body);
        } catch (IOException e) {
            return new Answer(0, Json.MAPPER.createObjectNode());
        }
    }

    /** The body of a call that has to succeed. */
    public JsonNode expect(String method, String path, Map<String, ?> body) throws IOException {
        Answer answer = call(method, path, body);
        if (answer.status() / 100 != 2) {
            throw new IllegalStateException(method + " " + path + ": status " + answer.status() + " " + answer.body());
        }
        return answer.body();
    }

    /** The {@code data} that a path has now; empty where the server doesn't answer it. */
    public Optional<JsonNode> read(String path) {
        Answer answer = attempt("GET", path, Map.of());
        return answer.status() == 200 ? Optional.of(answer.data()) : Optional.empty();
    }

    /** The status of {@code sys/health}, 0 without an answer. */
    public int health() {
        return attempt("GET", "sys/health", Map.of()).status();
    }

    @Override
    public String toString() {
        return "VaultApi[" + address + "]";
    }
}
