package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.FunctionSizes;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.VaultSettings.Failover.Strategy;

import java.time.Duration;

/** A step of a failover: restores the newest good snapshot into a blank node of the DR cluster. */
final class PromoteFunction extends FunctionSpec {
    PromoteFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "promote", "Makes the DR cluster serve the newest good snapshot");
        Cluster dr = vault.drCluster();
        size(1_769, FunctionSizes.scratch(vault.snapshots().largest()));
        nativeCryptography();
        timeout(Duration.ofMinutes(15));
        network(dr.network(), dr);
        concurrency(2);
        may(Permissions.changeLedger(names, region));
        may(region, Permissions.readSnapshots(names, region));
        may(region,
                Permissions.run(names, region, dr.instanceTag(), "restart", "wipe", "without-audit", "configuration"));
        // Reads what the document "configuration" prints.
        may(Permissions.unscoped("ssm:GetCommandInvocation"));
        if (vault.strategy() == Strategy.PILOT_LIGHT) {
            may(Permissions.unscoped("autoscaling:DescribeAutoScalingGroups"), Permissions.group(names, region,
                    dr.groupName(), "autoscaling:SetDesiredCapacity", "autoscaling:SuspendProcesses"));
        }
    }
}
