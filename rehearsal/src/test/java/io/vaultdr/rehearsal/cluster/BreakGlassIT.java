package io.vaultdr.rehearsal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vaultdr.rehearsal.VaultApi;
import io.vaultdr.testing.BaoCluster;
import io.vaultdr.testing.Ports;

import org.junit.jupiter.api.Test;

import java.net.URI;
import java.util.Map;

import javax.net.ssl.SSLContext;

class BreakGlassIT {
    @Test
    void onlyTheRecoveryKeysMakeARootTokenAndItIsRevoked() throws Exception {
        int port = Ports.free();
        try (BaoCluster cluster = BaoCluster.running("""
                listener "tcp" {
                  address = "127.0.0.1:%d"
                  cluster_address = "127.0.0.1:%d"
                  tls_disable = true
                  disable_unauthed_generate_root_endpoints = false
                }
                """.formatted(port, Ports.free()))) {
            VaultApi node = VaultApi.at(SSLContext.getDefault(), URI.create("http://127.0.0.1:" + port));

            BreakGlass person = BreakGlass.with(node,
                    "{\"recovery_keys\":[\"" + cluster.leader().recoveryKey() + "\"]}");
            assertEquals(2, person.rootTokens(), "the first one, and its own");
            VaultApi reader = node.with(person.readingToken());
            person.revoke();

            assertEquals(403, person.api().call("GET", "sys/mounts", Map.of()).status());
            assertEquals(403, reader.call("GET", "sys/mounts", Map.of()).status());
            assertEquals(200, reader.call("GET", "sys/storage/raft/configuration", Map.of()).status());
            assertThrows(IllegalStateException.class, () -> BreakGlass.with(node, "{\"recovery_keys\":[]}"));
        }
    }
}
