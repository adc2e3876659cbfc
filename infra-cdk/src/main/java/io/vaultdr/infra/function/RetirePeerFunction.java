package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.model.Side;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Lets instances of a made cluster in and out: holds each until its node votes, or until its peer is removed. */
final class RetirePeerFunction extends FunctionSpec {
    RetirePeerFunction(Vault vault, Side side) {
        super(vault, vault.cluster(side).region(), "retire-peer",
                "Lets instances of " + vault.id() + "'s cluster in and out");
        Cluster cluster = vault.cluster(side);
        String group = cluster.autoScalingGroup().orElseThrow();
        timeout(Duration.ofMinutes(2));
        beside(vault, cluster);
        every(Duration.ofMinutes(1), Duration.ofSeconds(2));
        on("Lifecycle", "a hook of " + group + " holds an instance", "aws.autoscaling",
                List.of("EC2 Instance-launch Lifecycle Action", "EC2 Instance-terminate Lifecycle Action"),
                Map.of("AutoScalingGroupName", List.of(group)));
        dryRunDaily();
        alone();
        may(Permissions.unscoped("autoscaling:DescribeAutoScalingGroups", "autoscaling:DescribeScalingActivities"),
                Permissions.group(names, region, group, "autoscaling:CompleteLifecycleAction",
                        "autoscaling:RecordLifecycleActionHeartbeat"),
                Permissions.readSecret(names, region, cluster.login() + "/retire"), Permissions.page(names, region));
        mayReadLedger(vault);
        alarm("PeersHeld", "peers-held",
                "An instance of " + vault.id() + " is held: removing its peer would cost the cluster its quorum.",
                "PeersHeld", "Maximum", 1).periods(5);
        alarm("PeersToRetire", "peers-to-retire",
                "Peers of " + vault.id() + " whose instances are gone are still in the cluster.", "PeersToRetire",
                "Maximum", 1).runbook("peers-held").periods(15);
        // Without data it stays quiet: a cluster that is blank or doesn't run reports 0 by itself.
        alarm("FaultTolerance", "fault-tolerance", "The quorum of " + vault.id() + " is lost when one more node fails.",
                "FaultTolerance", "Maximum", 1).runbook("peers-held").below(1).periods(5);
    }
}
