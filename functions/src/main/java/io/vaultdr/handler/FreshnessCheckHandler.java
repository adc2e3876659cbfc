package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.backup.Freshness;
import io.vaultdr.backup.MissingCopies.CopyRules;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.Settings;

import java.util.Optional;

/** {@code freshness-check} publishes every minute how old the newest snapshots are, and what is wrong with them. */
public final class FreshnessCheckHandler extends FunctionHandler {
    public FreshnessCheckHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        Settings settings = Settings.ofEnvironment();
        Optional<ProofSettings.Seal> seal = settings.find(ProofSettings.class).map(ProofSettings::seal);
        Freshness freshness = new Freshness(adapters.region(), adapters.snapshotStores(), adapters.proofs(),
                seal.filter(it -> it.type().equals("awskms")).map(it -> () -> adapters.keyState(it.key())),
                adapters.vault().snapshotEvery(),
                CopyRules.of(adapters.vault(), settings.find(RetentionSettings.class)), adapters::serving,
                adapters.clock(), adapters.metrics());
        // It changes nothing, so its dry run is a run.
        super(new LambdaFunction<>(Event.Nothing.class, (_, _) -> freshness.check(),
                call -> new DiagnosticChecks(adapters).ledger()
                        .buckets(adapters.vault().seen())
                        .key(seal)
                        .dryRun(call, freshness::check)));
    }
}
