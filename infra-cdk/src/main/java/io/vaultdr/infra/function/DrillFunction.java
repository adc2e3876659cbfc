package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.DrillSettings;

import java.time.Duration;

/**
 * Runs a drill: has a snapshot taken, waits for its proof, starts a dry run of the failover, and writes a signed report
 * to a locked bucket.
 */
public final class DrillFunction extends FunctionSpec {
    public DrillFunction(Vault vault) {
        super(vault, vault.drillRegion(), "drill", "Runs drills of " + vault.id() + " and reports them");
        DrillSettings drill = VaultSettingsMaker.drill(vault);
        timeout(Duration.ofMinutes(2));
        dryRunDaily();
        may(Permission.on(drill.takeSnapshot(), "lambda:InvokeFunction"));
        drill.takeSnapshotDr().ifPresent(it -> may(Permission.on(it, "lambda:InvokeFunction")));
        may(region, Permissions.readSnapshots(names, vault.proofRegion()));
        String bucket = "arn:aws:s3:::" + drill.bucket().name();
        may(Permission.on(bucket, "s3:ListBucket"), Permissions.objects(bucket + "/*", "s3:GetObject", "s3:PutObject"),
                Permissions.keyWithAlias(names, region, names.drillKeyAlias(), "kms:Sign", "kms:GetPublicKey"));
        if (vault.probed()) {
            String dr = vault.drCluster().region();
            may(Permissions.readLedger(names, dr), Permission.on(names.stateMachineArn(dr), "states:StartExecution"),
                    Permissions.executions(names, dr, "states:DescribeExecution", "states:GetExecutionHistory"));
        }
        alarm("Failed", "drill-failed", "A drill of " + vault.id() + " failed, or missed its goals: see its report.",
                "DrillFailed", "Sum", 5);
    }
}
