package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.retention.RetentionRequest;
import io.vaultdr.retention.RetentionRun;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.Settings;

import java.util.Optional;

/**
 * {@code retention} deletes the snapshots that no rule of the configuration keeps. It runs by a schedule. It stops if
 * new snapshots hold much less than before. A person lets it continue with
 * {@code {"accept":{"by":"ada","reason":"the CI mount was retired"}}}.
 */
public final class RetentionHandler extends FunctionHandler {
    public RetentionHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        RetentionSettings settings = Settings.ofEnvironment().read(RetentionSettings.class);
        super(function(adapters, new RetentionRun(
                // With buckets in several accounts, each account deletes in its own, whichever side serves.
                side -> adapters.vault().apart() || adapters.sideHere().equals(Optional.of(side)), adapters::serving,
                adapters.proven(), settings, adapters.objectVersions(), adapters.metrics())));
    }

    static LambdaFunction<?> function(Adapters adapters, RetentionRun retention) {
        return new LambdaFunction<>(RetentionRequest.class,
                (request, call) -> request.run(retention, adapters.clock().instant(), call.deadline()),
                _ -> new DiagnosticChecks(adapters).ledger().buckets(adapters.vault().own()))
                .dryRun(adapters.metrics(), call -> retention.run(true, call.deadline()));
    }
}
