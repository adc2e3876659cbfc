package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** Watches an active-active cluster from one region. Where the leader is, it replaces the voters of a lost region. */
final class HealFunction extends FunctionSpec {
    HealFunction(Vault vault, Cluster cluster) {
        super(vault, cluster.region(), "heal", "Replaces the voters of a region that " + vault.id() + " has lost");
        timeout(Duration.ofMinutes(3));
        beside(vault, cluster);
        every(Duration.ofMinutes(1), Duration.ofSeconds(2));
        dryRunDaily();
        alone();
        may(Permissions.readSecret(names, region, cluster.login() + "/retire"), Permissions.page(names, region));
        for (Cluster each : vault.whole(cluster)) {
            may(each.region(), Permissions.unscoped("autoscaling:DescribeAutoScalingGroups"),
                    Permissions.group(names, each.region(), each.groupName(), "autoscaling:SetDesiredCapacity"),
                    Permissions.marks(names, each.region(), "ssm:GetParameter", "ssm:PutParameter"));
        }
        alarm("NoQuorum", "no-quorum", "No leader of " + vault.id() + " answers in " + region + ".", "NoQuorum",
                "Minimum", 1).periods(3);
        // While a node is replaced, its region has one more voter for some minutes.
        alarm("Majority", "region-majority", "The loss of one region would stop " + vault.id() + ".", "CriticalRegions",
                "Minimum", 5).periods(6);
        alarm("TwoClusters", "two-clusters", "The regions of " + vault.id() + " follow different leaders.",
                "TwoClusters", "Maximum", 1).periods(2);
    }
}
