package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.KmsSealKeys;
import io.vaultdr.backup.Freshness;
import io.vaultdr.backup.MissingCopies.CopyRules;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.Settings;
import io.vaultdr.snapshot.SealKeys;

import software.amazon.awssdk.arns.Arn;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code freshness-check} publishes every minute how old the newest snapshots are, and what is wrong with them.
 */
public final class FreshnessCheckHandler extends FunctionHandler {
    public FreshnessCheckHandler() {
        super(function(Adapters.ofEnvironment(), Settings.ofEnvironment()));
    }

    private static LambdaFunction<?> function(Adapters adapters, Settings settings) {
        Optional<ProofSettings.Seal> seal = settings.find(ProofSettings.class).map(ProofSettings::seal);
        Freshness freshness = new Freshness(adapters.region(),
                new Freshness.Watched(adapters.snapshotStores(), adapters.proofs(),
                        seal.filter(it -> it.type().equals("awskms")).map(it -> key(adapters, it.key())),
                        adapters.vault().snapshotEvery(),
                        CopyRules.of(adapters.vault(), settings.find(RetentionSettings.class))),
                adapters::serving, adapters.clock(), adapters.metrics());
        // It changes nothing, so its dry run is a run.
        return new LambdaFunction<>(Event.Nothing.class, (_, _) -> freshness.check(),
                call -> new DiagnosticChecks(adapters).ledger()
                        .buckets(adapters.vault().seen())
                        .key(seal)
                        .dryRun(call, freshness::check));
    }

    private static Supplier<SealKeys.State> key(Adapters adapters, String arn) {
        SealKeys keys = new KmsSealKeys(adapters.aws().kms(Arn.fromString(arn).region().orElse(adapters.region())));
        return () -> keys.state(arn);
    }
}
