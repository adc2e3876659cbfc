package io.vaultdr.rehearsal.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.rehearsal.VaultApi;
import io.vaultdr.rehearsal.aws.Trees;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.testing.ServerProgram;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A person who may read the recovery keys and makes a root token from them. There is no other way to one, because the
 * first root token was revoked.
 *
 * @param api the API of the leader with all rights. A standby might not know yet what was just written
 */
record BreakGlass(VaultApi api) {
    /** The port on the machine where a node of OpenBao accepts recovery keys. Vault accepts them at every address. */
    private static final int PORT = 8_203;

    /**
     * Makes a root token.
     *
     * @param leader the API that {@link #leader} found
     * @param secret the secret with the recovery keys
     */
    static BreakGlass with(VaultApi leader, String secret) throws IOException {
        JsonNode begun = leader.expect("PUT", "sys/generate-root/attempt", Map.of("ttl", ""));
        JsonNode last = begun;
        for (JsonNode key : Trees.parse(secret).path("recovery_keys")) {
            if (!last.path("complete").asBoolean()) {
                last = leader.expect("PUT", "sys/generate-root/update",
                        Map.of("key", key.asText(), "nonce", begun.path("nonce").asText()));
            }
        }
        if (!last.path("complete").asBoolean()) {
            throw new IllegalStateException("the recovery keys make no root token: " + last.path("progress"));
        }
        // The token is encoded with the one-time password.
        byte[] token = Base64.getDecoder().decode(last.path("encoded_token").asText());
        byte[] password = begun.path("otp").asText().getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < token.length; i++) {
            token[i] ^= password[i];
        }
        return new BreakGlass(leader.with(new String(token, StandardCharsets.US_ASCII)));
    }

    /** The API on the leader's machine; empty where {@code node} doesn't know the leader. */
    static Optional<VaultApi> leader(VaultApi node) {
        String leader = node.attempt("GET", "sys/leader", Map.of()).body().path("leader_address").asText();
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ServerProgram.used().edition() == Edition.VAULT
                ? node
                : new VaultApi(node.http(), URI.create("http://" + URI.create(leader).getHost() + ":" + PORT), "",
                        node.patience()));
    }

    /** How many root tokens there are, with this one. */
    int rootTokens() throws IOException {
        int found = 0;
        for (JsonNode accessor : api.expect("LIST", "auth/token/accessors", Map.of()).at("/data/keys")) {
            var token = api.call("POST", "auth/token/lookup-accessor", Map.of("accessor", accessor.asText()));
            for (JsonNode policy : token.body().at("/data/policies")) {
                found += policy.asText().equals("root") ? 1 : 0;
            }
        }
        return found;
    }

    /** Makes a token that reads the state of the cluster, writes one key, and may destroy secret ids. */
    String readingToken() throws IOException {
        api.expect("POST", "sys/policies/acl/rehearsal", Map.of("policy", """
                path "sys/storage/raft/configuration" { capabilities = ["read"] }
                path "sys/storage/raft/autopilot/state" { capabilities = ["read"] }
                path "vault-dr/data/regions/incident" { capabilities = ["read"] }
                path "clients/sentinel" { capabilities = ["create", "read", "update"] }
                path "auth/vault-dr/role/+/secret-id/destroy" { capabilities = ["update"] }
                """));
        return api.expect("POST", "auth/token/create-orphan", Map.of("policies", List.of("rehearsal"), "ttl", "2h"))
                .at("/auth/client_token")
                .asText();
    }

    void revoke() throws IOException {
        api.expect("POST", "auth/token/revoke-self", Map.of());
    }
}
