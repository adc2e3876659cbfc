package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.healing.Heal;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.CachedSession;
import io.vaultdr.vault.Login.Intent;

import java.util.Map;

/**
 * {@code heal} watches an active-active cluster from its region, and replaces the voters of a lost one ({@link Heal}).
 * It runs every minute.
 */
public final class HealHandler extends FunctionHandler {
    public HealHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        VaultSettings.Cluster cluster = adapters.vault().cluster(adapters.side());
        CachedSession session = new CachedSession(node -> adapters.login().to(cluster, node, Intent.RETIRE));
        Heal heal = new Heal(adapters.vault(), adapters.side(), new Heal.Ports(adapters.vaultClients(), session,
                side -> adapters.capacityOf(side).orElseThrow(), adapters.marks(), adapters.peers(), adapters.pager()),
                adapters.metrics(), adapters.clock());
        super(new LambdaFunction<>(Event.Nothing.class, (_, call) -> Map.of("done", heal.run(call.deadline())),
                _ -> new DiagnosticChecks(adapters).servers(adapters.side(), Intent.RETIRE).pages())
                .dryRun(adapters.metrics(), _ -> heal.dryRun()));
    }
}
