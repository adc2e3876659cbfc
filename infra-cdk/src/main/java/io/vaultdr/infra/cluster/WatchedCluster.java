package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings.Edition;

import java.util.List;

/**
 * A made cluster as alarms, dashboards and its nodes' CloudWatch agents name it. Vault and side are enough for the
 * names, so that a dashboard finds the metrics of another region.
 *
 * @param group its Auto Scaling group
 * @param auditFile the servers' audit log, the same on every node
 * @param disks the mount points of the disks
 * @param activeActive whether the nodes are one region of a cluster over three
 */
record WatchedCluster(Names names, Side side, String region, Edition edition, String group, String auditFile,
        List<String> disks, String instanceType, boolean activeActive) {
    /** The namespace of all metrics of nodes. */
    static final String NAMESPACE = "VaultDr/Nodes";

    /** The dimension that every metric of a node has. */
    static final String DIMENSION = "Cluster";

    /** Where the server serves its metrics, and nothing else, without a token. The boot script configures that. */
    static final String METRICS_ADDRESS = "127.0.0.1:8202";

    static WatchedCluster of(Vault vault, Side side) {
        return new WatchedCluster(vault.names(), side, vault.cluster(side).region(), vault.edition(),
                vault.names().group(side), vault.auditFile(),
                // Data, logs and system share one volume.
                List.of("/"), vault.servers().orElseThrow().instanceType(), vault.activeActive().isPresent());
    }

    /** The value of the dimension {@code Cluster}, and of the nodes' tag. */
    String cluster() {
        return names.vault() + "-" + side;
    }

    /** The name of an alarm: {@code <prefix>-<vault>-<side>-<purpose>}. */
    String alarm(String purpose) {
        return names.of(side + "-" + purpose);
    }

    /** The SSM parameter with the agent's configuration. */
    String agentParameter() {
        return "/" + names.prefix() + "/" + names.vault() + "/agent-" + side;
    }

    /** Whether one of these nodes should lead. */
    boolean alwaysLeads() {
        return side == Side.HOME && !activeActive;
    }

    String auditLog() {
        return log("audit");
    }

    /** The log group through which the server's telemetry goes to CloudWatch. */
    String telemetryLog() {
        return log("telemetry");
    }

    /** Whether the instances have CPU credits, which can run out. */
    boolean burstable() {
        return instanceType.startsWith("t");
    }

    private String log(String purpose) {
        return "/" + names.prefix() + "/" + cluster() + "/" + purpose;
    }
}
