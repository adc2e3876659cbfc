package io.vaultdr.backup;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Serving;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.Login;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tries everything that a snapshot needs and changes nothing: reads the ledger, the newest manifest of each bucket and
 * the login's secret, logs in to the serving side, and connects to the nodes of the other side. It writes no canary and
 * reads no snapshot, because that would slow the server down.
 *
 * @param cluster the cluster of {@code side}
 * @param serving asks the ledger
 * @param stores every bucket
 */
public record SnapshotDryRun(Side side, VaultSettings.Cluster cluster, Supplier<Serving> serving, LeaderFinder finder,
        Login login, List<? extends SnapshotStore> stores) {
    private static final Duration FINDING = Duration.ofSeconds(10);

    /**
     * Runs it, and returns what it saw.
     *
     * @throws Failure that names what doesn't answer
     */
    public Map<String, String> run() {
        Serving now = serving.get();
        long buckets = Parallel.each(stores, SnapshotDryRun::hasSnapshot).stream().filter(has -> has).count();
        return Map.of("serving", now.side().toString(), "node", now.side() == side ? asked() : reached(),
                "bucketsWithSnapshots", Long.toString(buckets));
    }

    private static boolean hasSnapshot(SnapshotStore store) {
        return store.newestIds(1).stream().anyMatch(id -> store.committed(id).isPresent());
    }

    private String asked() {
        var node = finder.require(cluster, FINDING);
        try (Login.Session session = login.to(cluster, node, Login.Intent.SNAPSHOT)) {
            node.leader();
            node.auditDevices(session.token());
            return node.address() + " leads";
        }
    }

    /** This side is blank or stopped on purpose, so there is no login. */
    private String reached() {
        login.check(cluster, Login.Intent.SNAPSHOT);
        return switch (finder.find(cluster, FINDING)) {
            case Finding.Active(var node, _) -> node.address() + " leads";
            // Home may be unreachable while DR serves: its region is lost, or it was fenced.
            case Finding.NoneActive none when none.silent() && side == Side.DR ->
                throw new Failure.Retryable("reach the nodes of " + cluster.address(), none.toString(),
                        "Check that one runs, and the network from this function to it");
            case Finding.NoneActive none -> none.toString();
        };
    }
}
