package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** A step of a failover: lets the DR cluster's group grow to its full size, and waits until all nodes vote. */
final class GrowFunction extends FunctionSpec {
    GrowFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "grow", "Lets the DR cluster grow to its voters");
        Cluster dr = vault.drCluster();
        timeout(Duration.ofMinutes(15));
        network(dr.network(), dr);
        may(Permissions.changeLedger(names, region), Permissions.readSecret(names, region, dr.login() + "/grow"),
                Permissions.unscoped("autoscaling:DescribeAutoScalingGroups"),
                Permissions.group(names, region, dr.groupName(), "autoscaling:SetDesiredCapacity",
                        "autoscaling:SuspendProcesses", "autoscaling:ResumeProcesses"));
    }
}
