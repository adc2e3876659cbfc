package io.vaultdr.cli;

import io.vaultdr.model.Failure;
import io.vaultdr.promotion.NodeCommands;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.NodeStatus;
import io.vaultdr.vault.VaultClients;

import java.io.PrintWriter;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Asks a person to restart or wipe a node, and waits until the node shows it. A failover does this by documents of
 * Systems Manager.
 *
 * @param patience how long the person may take
 */
record ManualSteps(URI node, VaultClients clients, Duration patience, Clock clock, PrintWriter out)
        implements NodeCommands {
    static final SnapshotPromotion.Documents DOCUMENTS = new SnapshotPromotion.Documents("restart", "wipe",
            "without-audit");

    private static final Duration POLL = Duration.ofSeconds(1);

    @Override
    public List<Run> run(VaultSettings.Cluster cluster, String document, Duration limit) {
        VaultClient client = clients.at(cluster, node);
        boolean restart = !document.equals(DOCUMENTS.wipe());
        Optional<Instant> before = activeSince(client);
        out.println(document.equals(DOCUMENTS.withoutAudit())
                ? "  ▶ Take the audit blocks out of the server's configuration on " + node
                        + ", and keep them: with them the server may never serve this snapshot."
                : "  ▶ If you took audit blocks out of the server's configuration, put them back.");
        out.println(restart
                ? "  ▶ Restart the server on " + node + " now (systemctl restart)."
                : "  ▶ Stop the server on " + node + ", empty its data directory, and start it again.");
        out.println("    Waiting up to " + patience.toMinutes() + " minutes for it.");
        boolean seen = new Deadline(clock, clock.instant().plus(patience)).await(POLL,
                () -> restart ? restarted(client, before) : has(client, NodeStatus.NOT_INITIALISED));
        return List.of(new Run(node.toString(), seen ? Result.SUCCEEDED : Result.UNANSWERED,
                seen ? "done by hand" : "not seen within " + patience));
    }

    /** Active again since a later time, or a standby now: its audit blocks can keep it from becoming active. */
    private static boolean restarted(VaultClient client, Optional<Instant> before) {
        return activeSince(client).filter(now -> !before.equals(Optional.of(now))).isPresent()
                || (before.isPresent() && has(client, NodeStatus.STANDBY));
    }

    private static Optional<Instant> activeSince(VaultClient client) {
        try {
            return client.leader().activeTime();
        } catch (Failure e) {
            return Optional.empty();
        }
    }

    private static boolean has(VaultClient client, NodeStatus status) {
        try {
            return client.health().meaning() == status;
        } catch (Failure e) {
            return false;
        }
    }
}
