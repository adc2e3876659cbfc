package io.vaultdr.infra.cluster;

import io.vaultdr.infra.construct.Widgets;

import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.amazon.awscdk.services.cloudwatch.IWidget;

import java.util.ArrayList;
import java.util.List;

/** The dashboard's rows about the nodes of a made cluster. */
final class NodeWidgets {
    private NodeWidgets() {}

    static List<List<IWidget>> health(WatchedCluster cluster) {
        NodeMetrics minute = new NodeMetrics(cluster, 1);
        String region = cluster.region();
        return List.of(Widgets.text("Nodes of " + cluster.cluster(),
                "Leaders: exactly 1 on the side that serves; otherwise see [no-leader]. Unsealed: 0 means that a"
                        + " node is sealed, see [node-sealed], or that the standby waits blank as it should."
                        + " Failure tolerance: how many more nodes may fail; at 0 see [tolerance-low]. Each"
                        + " step of Raft's term is an election, see [elections]."),
                List.of(Widgets.graph("Leads, unsealed, healthy", region,
                        List.of(minute.server(ServerMetric.ACTIVE, "Maximum"),
                                minute.server(ServerMetric.UNSEALED, "Minimum"),
                                minute.server(ServerMetric.HEALTHY, "Minimum"))),
                        Widgets.graph("Nodes and failure tolerance", region,
                                List.of(minute.group("GroupDesiredCapacity", "Maximum"),
                                        minute.group("GroupInServiceInstances", "Minimum"),
                                        minute.server(ServerMetric.FAILURE_TOLERANCE, "Minimum"))),
                        Widgets.scaled("Raft's term, and entries behind", region,
                                List.of(minute.server(ServerMetric.TERM, "Maximum"),
                                        minute.server(ServerMetric.FOLLOWER_LAG, "Maximum")))));
    }

    static List<List<IWidget>> load(WatchedCluster cluster) {
        NodeMetrics minute = new NodeMetrics(cluster, 1);
        String region = cluster.region();
        List<IMetric> hosts = new ArrayList<>(List.of(minute.cpu(), minute.memory()));
        cluster.disks().forEach(disk -> hosts.add(minute.disk(disk)));
        return List.of(
                Widgets.text("Load of " + cluster.cluster(),
                        "Each line is the worst node. Above the limit see [cpu-high], [memory-high] or [disk-full]. If"
                                + " commits take more than a quarter of a second, see [raft-slow]. If requests pile up"
                                + " and nothing else changes, it is a client, see [cpu-high]."),
                List.of(Widgets.graph("Processors, memory, disks, percent", region, hosts, Widgets.limit("alarm", 80)),
                        Widgets.graph("Milliseconds of a commit and since a follower answered", region,
                                List.of(minute.server(ServerMetric.COMMIT_TIME, "Average"),
                                        minute.server(ServerMetric.LAST_CONTACT, "Average"))),
                        Widgets.graph("Requests in flight, leases, audit lines", region,
                                List.of(minute.server(ServerMetric.IN_FLIGHT, "Maximum"),
                                        minute.server(ServerMetric.LEASES, "Maximum"), minute.auditLines()))));
    }
}
