package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.AwsClients;
import io.vaultdr.aws.CloudWatchPublisher;
import io.vaultdr.failover.LeaderProbe;
import io.vaultdr.failover.Probing;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.Sleep;
import io.vaultdr.runtime.VaultSettings;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@code probe} is a vantage: every ten seconds it asks each vault from its region whether it serves ({@link Probing}).
 * Each invocation goes on until the next one takes over. Its dry run checks one vault and writes no evidence:
 * {@code {"dryRun":true,"vault":"payments"}}.
 */
public final class ProbeHandler extends FunctionHandler {
    public ProbeHandler() {
        super(function(Settings.ofEnvironment(), AwsClients.ofEnvironment()));
    }

    static LambdaFunction<?> function(Settings settings, AwsClients aws) {
        List<Adapters> vaults = settings.vaults().stream().map(vault -> Adapters.of(vault, aws)).toList();
        Map<Adapters, Probing> probing = new ConcurrentHashMap<>();
        return new LambdaFunction<>(Event.Nothing.class, (_, call) -> {
            Instant until = call.deadline(Duration.ofSeconds(1)).at();
            String claimant = call.sortableId();
            // One vault's table or servers may hang without delaying the others.
            Parallel.run(vaults, it -> probing.computeIfAbsent(it, ProbeHandler::probing).run(claimant, until));
            return Map.of();
        }, call -> {
            String name = String.valueOf(call.asked().detail().get("vault"));
            Adapters vault = Adapters.named(name, vaults, settings.region());
            return new DiagnosticChecks(vault).ledger().servers(Side.HOME).servers(Side.DR).readiness();
        });
    }

    private static Probing probing(Adapters adapters) {
        VaultSettings vault = adapters.vault();
        var publisher = new CloudWatchPublisher(adapters.aws().cloudWatch(adapters.dr().region()), vault.vault(),
                adapters.region());
        return new Probing(adapters.region(), vault.slots(), adapters.clock(), Sleep.on(adapters.clock()),
                new Probing.Ports(new LeaderProbe(vault, adapters.leaders()), adapters.evidence(),
                        adapters.ledger()::state, publisher, adapters.readiness()));
    }
}
