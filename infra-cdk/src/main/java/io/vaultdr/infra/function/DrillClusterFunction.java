package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.FunctionSizes;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.VaultSettings;

import java.time.Duration;
import java.util.Optional;

/** Boots a drill's own instances, restores a snapshot into them and ends them. It reaches none of the real servers. */
public final class DrillClusterFunction extends FunctionSpec {
    public DrillClusterFunction(Vault vault) {
        super(vault, vault.drillRegion(), "drill-cluster", "Boots a cluster of a drill's own for " + vault.id());
        VaultSettings.Cluster cluster = VaultSettingsMaker.drillCluster(vault).cluster();
        size(1_769, FunctionSizes.scratch(vault.snapshots().largest()));
        nativeCryptography();
        timeout(Duration.ofMinutes(15));
        isolated(Optional.empty(), vault.drCluster());
        dryRunDaily();
        may(Permissions.readLedger(names, region));
        may(region, Permissions.readSnapshots(names, region));
        may(Permissions.readSecret(names, region, cluster.login() + "/verify"),
                Permissions.readSecret(names, region, cluster.login() + "/grow"),
                Permissions.unscoped("autoscaling:DescribeAutoScalingGroups"), Permissions.group(names, region,
                        cluster.autoScalingGroup().orElseThrow(), "autoscaling:SetDesiredCapacity"),
                Permissions.unscoped("ssm:DescribeInstanceInformation"));
        may(region, Permissions.run(names, region, cluster.instanceTag().orElseThrow(), "restart", "wipe",
                "without-audit"));
    }
}
