package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.S3Proofs;
import io.vaultdr.proof.ProofRequest;
import io.vaultdr.proof.ProofRun;
import io.vaultdr.vault.Login.Intent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Consumer;

/**
 * {@code prove-snapshot} restores a snapshot on a server of its own and reads it back ({@link ProofRun}). S3 calls it
 * when a manifest arrives, a schedule looks for snapshots that it missed, and a person may name one.
 */
public final class ProveSnapshotHandler extends FunctionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ProveSnapshotHandler.class);

    public ProveSnapshotHandler() {
        super(function(RestoreHost.ofEnvironment()));
    }

    static LambdaFunction<?> function(RestoreHost host) {
        Consumer<String> log = stage -> LOG.info("stage: {}", stage);
        return new LambdaFunction<>(ProofRequest.Detail.class,
                (detail, call) -> run(host, log).run(detail.request(call.event().getDetailType()),
                        call.context().getAwsRequestId(), call.deadline()),
                _ -> host.checks(Intent.PROVE))
                .dryRun(host.adapters().metrics(), call -> run(host, log).dryRun(call.deadline()));
    }

    /** One run, which calls {@code entered} with the name of each stage when that begins. */
    static ProofRun run(RestoreHost host, Consumer<String> entered) {
        Adapters adapters = host.adapters();
        S3Proofs proofs = new S3Proofs(adapters.aws(), host.settings().bucket(), adapters.clock());
        return new ProofRun(adapters.vault().vault(), host.settings(), host.store(), proofs, proofs,
                host.prover(entered), adapters.metrics(), host.sizes());
    }
}
