package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.backup.MissingCopies;
import io.vaultdr.backup.MissingCopies.CopyRules;
import io.vaultdr.backup.SnapshotDryRun;
import io.vaultdr.backup.SnapshotRun;
import io.vaultdr.backup.SnapshotTaker;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.snapshot.Serving;
import io.vaultdr.vault.Login.Intent;

import java.util.Optional;
import java.util.UUID;

/**
 * {@code take-snapshot} takes a snapshot of the cluster in its region, if that side serves. The schedule or a drill
 * calls it. It only reads the time of the event: one minute gives one snapshot.
 */
public final class TakeSnapshotHandler extends FunctionHandler {
    public TakeSnapshotHandler() {
        super(function(Adapters.ofEnvironment(), Settings.ofEnvironment().find(RetentionSettings.class)));
    }

    static LambdaFunction<?> function(Adapters adapters, Optional<RetentionSettings> keep) {
        VaultSettings vault = adapters.vault();
        Side side = adapters.side();
        VaultSettings.Cluster cluster = vault.cluster(side);
        SnapshotTaker taker = new SnapshotTaker(vault, side, adapters.leaders(),
                node -> adapters.login().to(cluster, node, Intent.SNAPSHOT),
                () -> adapters.login().versions(cluster.login(), VaultSetup.intents(vault)), adapters::standby,
                adapters.snapshotStores(), adapters.scratch(), adapters.clock(),
                () -> UUID.randomUUID().toString().replace("-", ""));
        MissingCopies copies = new MissingCopies(adapters.snapshotStores(), adapters.proofs(),
                CopyRules.of(vault, keep), adapters.scratch());
        SnapshotDryRun dryRun = new SnapshotDryRun(side, cluster, adapters::leading, adapters.leaders(),
                adapters.login(), adapters.snapshotStores());
        return new LambdaFunction<>(Event.Nothing.class, (_, call) -> {
            // In an active-active cluster the schedule works where the leader is. People and drills may ask any region.
            boolean here = vault.activeActive().isPresent() && call.asked().ours();
            return new SnapshotRun(side, () -> here ? new Serving(side, Epoch.ZERO) : adapters.leading(), taker, copies,
                    adapters.metrics()).run(call.time(), call.deadline());
        }, _ -> new DiagnosticChecks(adapters).ledger().servers(side, Intent.SNAPSHOT).uploads())
                .dryRun(adapters.metrics(), _ -> dryRun.run());
    }
}
