package io.vaultdr.vault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.testing.Clusters;
import io.vaultdr.vault.VaultClient.SealStatus;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What Vault 1.14 answers otherwise than OpenBao, as it was seen there. */
class OlderVaultIT {
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    /** Its recovery keys are shares, and it calls the seal so. */
    @Test
    void theSealOfANodeThatUnsealsItselfIsUnknown() {
        answer("seal-status", 200, """
                {"type": "shamir", "initialized": true, "sealed": false, "t": 1, "n": 1, "progress": 0, "nonce": "",
                 "version": "1.14.8", "recovery_seal": true, "storage_type": "raft"}""", "");
        assertEquals(SealStatus.UNKNOWN_TYPE, client().sealStatus().type());
    }

    @Test
    void aSealThatPeopleOpenIsReported() {
        answer("seal-status", 200,
                """
                        {"type": "shamir", "initialized": true, "sealed": false, "version": "1.14.8", "recovery_seal": false}""",
                "");
        assertEquals("shamir", client().sealStatus().type());
    }

    @Test
    void aStandbySendsWhoWantsASnapshotToTheLeader() throws IOException {
        byte[] archive = {0x1f, (byte) 0x8b, 1, 2, 3};
        HttpServer leader = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        leader.createContext("/v1/sys/storage/raft/snapshot", exchange -> {
            boolean known = "t".equals(exchange.getRequestHeaders().getFirst("X-Vault-Token"));
            exchange.sendResponseHeaders(known ? 200 : 403, 0);
            exchange.getResponseBody().write(archive);
            exchange.close();
        });
        leader.start();
        try {
            answer("storage/raft/snapshot", 307, "",
                    "http://127.0.0.1:" + leader.getAddress().getPort() + "/v1/sys/storage/raft/snapshot");
            try (InputStream taken = client().snapshot(Secret.of("t"), Duration.ofSeconds(5), Duration.ofSeconds(5))) {
                assertArrayEquals(archive, taken.readAllBytes());
            }
        } finally {
            leader.stop(0);
        }
    }

    @Test
    void withoutALeaderAReadIsAskedAgain() {
        answer("storage/raft/configuration", 500,
                "{\"errors\": [\"local node not active but active cluster node not found\"]}", "");
        assertThrows(Failure.Retryable.class, () -> client().raftConfiguration(Secret.of("t")));
    }

    private void answer(String path, int status, String body, String location) {
        server.createContext("/v1/sys/" + path, exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            if (!location.isEmpty()) {
                exchange.getResponseHeaders().add("Location", location);
            }
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            if (bytes.length > 0) {
                exchange.getResponseBody().write(bytes);
            }
            exchange.close();
        });
    }

    private VaultClient client() {
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        return new HttpVaultClients(_ -> Optional.empty(), HttpVaultClients.Limits.DEFAULT)
                .at(Clusters.of(List.of(address)), address);
    }
}
