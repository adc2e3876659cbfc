package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.KmsSigner;
import io.vaultdr.aws.LambdaTakeSnapshots;
import io.vaultdr.aws.S3CommitTimes;
import io.vaultdr.aws.S3DrillBucket;
import io.vaultdr.aws.S3Proofs;
import io.vaultdr.aws.StepFunctionsDryRuns;
import io.vaultdr.drill.Drill;
import io.vaultdr.drill.DrillInput;
import io.vaultdr.runtime.DrillSettings;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;

import java.util.Map;
import java.util.Optional;

/**
 * {@code drill} takes and proves a snapshot, runs a failover dry, and signs a report ({@link Drill}). The drill's state
 * machine calls it for the phases {@code BEGIN}, {@code LOOK} (again and again) and {@code CLOSE}.
 */
public final class DrillHandler extends FunctionHandler {
    public DrillHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        DrillSettings settings = Settings.ofEnvironment().read(DrillSettings.class);
        super(new LambdaFunction<>(DrillInput.class,
                (input, call) -> input.run(drill(adapters, settings),
                        Map.of("function", call.context().getFunctionName() + ":" + call.context().getFunctionVersion(),
                                "java", Runtime.version().toString())),
                _ -> new DiagnosticChecks(adapters).ledger())
                .dryRun(adapters.metrics(), _ -> drill(adapters, settings).dryRun()));
    }

    private static Drill drill(Adapters adapters, DrillSettings settings) {
        // The last bucket is the one whose snapshots are proven.
        VaultSettings.Bucket bucket = adapters.vault().buckets().getLast();
        Optional<VaultSettings.Failover> failover = adapters.vault().failover();
        return new Drill(adapters.vault(), settings,
                new Drill.Ports(failover.map(_ -> adapters.ledger()),
                        failover.map(_ -> new StepFunctionsDryRuns(adapters.aws().stepFunctions(adapters.dr().region()),
                                adapters.executions())),
                        new LambdaTakeSnapshots(adapters.aws(), settings), adapters.snapshots(bucket),
                        new S3CommitTimes(adapters.aws().s3(bucket), bucket)::committedAt,
                        new S3Proofs(adapters.aws(), bucket, adapters.clock()),
                        new S3DrillBucket(adapters.aws().s3(settings.bucket()), settings.bucket()),
                        new KmsSigner(adapters.aws().kms(adapters.region()), settings.signingKey())),
                adapters.metrics(), adapters.clock());
    }
}
