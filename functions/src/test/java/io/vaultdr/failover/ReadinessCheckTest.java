package io.vaultdr.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Side;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings.Failover.Strategy;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.vault.LeaderFinder.Answer;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.AuditDevice;
import io.vaultdr.vault.VaultClient.NodeStatus;
import io.vaultdr.vault.VaultClient.SealStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;

import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the nodes of a DR side have to say, by its strategy. */
class ReadinessCheckTest {
    @ParameterizedTest
    @CsvSource({
            "WARM_STANDBY,NOT_INITIALISED,true",
            "WARM_STANDBY,,false",
            "WARM_STANDBY,SEALED,false",
            "PILOT_LIGHT,,true",
            "PILOT_LIGHT,NOT_INITIALISED,true",
            "PILOT_LIGHT,SEALED,false",
            "PILOT_LIGHT,STANDBY,false"})
    void onlyAStandbyHasToRun(Strategy strategy, NodeStatus status, boolean ready) {
        Finding found = new Finding.NoneActive(
                List.of(new Answer(URI.create("https://dr:8200"), Optional.ofNullable(status), Optional.empty())));

        assertEquals(ready, ReadinessCheck.unready(strategy, found).isEmpty());
    }

    @Test
    void aNodeThatWouldNotServeTheNewestSnapshotIsNotReady() {
        assertEquals(List.of(), missing("2.7.0", NodeConfiguration.UNKNOWN));
        assertEquals(
                List.of("DR: The snapshot is of version 2.7.2 and the node runs 2.6.9, which would take it and never"
                        + " serve: install 2.7.2 or newer on it, and restart it."),
                missing("2.6.9", NodeConfiguration.UNKNOWN));
    }

    /** A failover sees to devices that are declared otherwise, and nobody can tell which ones home made by API. */
    @Test
    void auditDevicesStopNoFailover() {
        AuditDevice other = new AuditDevice("file", "DR's", Map.of("file_path", "stdout"), false);
        assertEquals(List.of(), missing("2.7.2", configured(Map.of("file/", other))));
        assertEquals(List.of(), missing("2.7.2", configured(Map.of())));
    }

    private static NodeConfiguration configured(Map<String, AuditDevice> audit) {
        return new NodeConfiguration(Optional.of("2.7.2"), Optional.empty(), audit, Map.of(), true);
    }

    private static List<String> missing(String version, NodeConfiguration configuration) {
        Instant now = Instant.parse("2026-11-23T17:00:00Z");
        VaultClient node = Mockito.mock(VaultClient.class);
        Mockito.when(node.address()).thenReturn(URI.create("https://dr:8200"));
        Mockito.when(node.health())
                .thenReturn(new VaultClient.Health(501, NodeStatus.NOT_INITIALISED, Optional.of(version),
                        Optional.empty()));
        Mockito.when(node.sealStatus())
                .thenReturn(new SealStatus("static", false, true, Optional.of(version), Optional.empty()));
        Catalog catalog = Mockito.mock(Catalog.class);
        Mockito.when(catalog.newest(Mockito.anyInt()))
                .thenReturn(List.of(new Manifest("payments-1", new VaultId("payments"), Side.HOME, now,
                        Optional.of(Epoch.ZERO), 1, "00", 7, 1, "cluster", "n",
                        new Manifest.RestoreNeeds("openbao", "2.7.2", "static", Optional.empty(), Map.of(),
                                Map.of("file/", new AuditDevice("file", "", Map.of("file_path", "stdout"), false)),
                                List.of(), List.of()),
                        Optional.empty(), Optional.empty())));
        Proofs proofs = Mockito.mock(Proofs.class);
        Mockito.when(proofs.remembering()).thenReturn(proofs);
        Mockito.when(proofs.of(Mockito.anyString())).thenReturn(Optional.empty());
        return new ReadinessCheck(TestVault.DR, TestVault.at(Stage.AUTOMATIC), (_, _) -> node, () -> 6, _ -> true,
                () -> Optional.of(configuration), catalog, proofs, Clock.fixed(now, ZoneOffset.UTC))
                .check(VaultState.initial(new VaultId("payments")))
                .missing();
    }
}
