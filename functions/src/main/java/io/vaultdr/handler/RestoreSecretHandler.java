package io.vaultdr.handler;

import io.vaultdr.aws.S3Recovered;
import io.vaultdr.model.Failure;
import io.vaultdr.recovery.SecretRecovery;
import io.vaultdr.runtime.VaultSettings.Bucket;
import io.vaultdr.vault.Login.Intent;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code restore-secret} restores a snapshot on a server of its own and takes single secrets out of it
 * ({@link SecretRecovery}). {@code ./vault-dr restore --only} calls it.
 */
public final class RestoreSecretHandler extends FunctionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreSecretHandler.class);

    public RestoreSecretHandler() {
        super(function(RestoreHost.ofEnvironment()));
    }

    static LambdaFunction<?> function(RestoreHost host) {
        return new LambdaFunction<>(SecretRecovery.Request.class,
                (request, call) -> recovery(host).recover(request, call.context().getAwsRequestId(), call.deadline()),
                _ -> host.checks(Intent.RECOVER)).dryRun(host.adapters().metrics(),
                        call -> Map.of("outcome", recovery(host).isolated().dryRun(call.deadline())));
    }

    private static SecretRecovery recovery(RestoreHost host) {
        Bucket bucket = host.settings()
                .recovered()
                .orElseThrow(() -> new Failure.Terminal("read the settings for the recovery of secrets",
                        "they name no bucket for recovered secrets", "Configure prove.recover and deploy"));
        return new SecretRecovery(host.settings(), host.store(), host.restore(stage -> LOG.info("stage: {}", stage)),
                host.adapters().login(), new S3Recovered(host.adapters().aws().s3(bucket), bucket));
    }
}
