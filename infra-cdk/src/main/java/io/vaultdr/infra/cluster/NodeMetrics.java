package io.vaultdr.infra.cluster;

import io.vaultdr.infra.construct.Metrics;

import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.amazon.awscdk.services.cloudwatch.Metric;

import java.util.Map;

/** The metrics of one made cluster. Each names its region, so that dashboards in other regions can show it. */
record NodeMetrics(WatchedCluster cluster, int minutes) {
    /** A metric of the server's telemetry. */
    Metric server(ServerMetric metric, String statistic) {
        return host(metric.served(), statistic);
    }

    /** Processor time in use on the busiest node, in percent. */
    Metric cpu() {
        return host("cpu_usage_active", "Maximum");
    }

    /** Memory in use on the fullest node, in percent. */
    Metric memory() {
        return host("mem_used_percent", "Maximum");
    }

    /** Space in use on the fullest disk at {@code path}, in percent. */
    Metric disk(String path) {
        return of(WatchedCluster.NAMESPACE, "disk_used_percent",
                Map.of(WatchedCluster.DIMENSION, cluster.cluster(), "path", path), "Maximum");
    }

    /** A group metric of Auto Scaling. */
    Metric group(String name, String statistic) {
        return of("AWS/AutoScaling", name, Map.of("AutoScalingGroupName", cluster.group()), statistic);
    }

    /** The CPU credits of the instance that has the fewest. */
    Metric credits() {
        return of("AWS/EC2", "CPUCreditBalance", Map.of("AutoScalingGroupName", cluster.group()), "Minimum");
    }

    /** How many lines of the audit log arrived. */
    Metric auditLines() {
        return of("AWS/Logs", "IncomingLogEvents", Map.of("LogGroupName", cluster.auditLog()), "Sum");
    }

    /** How many elections there were in a period: each raises Raft's term. */
    IMetric elections() {
        return Metrics.math("after - before", "elections",
                Map.of("after", server(ServerMetric.TERM, "Maximum"), "before", server(ServerMetric.TERM, "Minimum")),
                minutes);
    }

    /** How many instances the group lacks. */
    IMetric missing() {
        return Metrics.math("wanted - serving", "nodes missing", Map.of("wanted",
                group("GroupDesiredCapacity", "Maximum"), "serving", group("GroupInServiceInstances", "Minimum")),
                minutes);
    }

    /** The metric while a node leads, and {@code otherwise} while none does. */
    IMetric whileLed(IMetric metric, double otherwise, String label) {
        return Metrics.math("IF(FILL(led, 0) >= 1, what, " + (long) otherwise + ")", label,
                Map.of("led", server(ServerMetric.ACTIVE, "Maximum"), "what", metric), minutes);
    }

    private Metric host(String name, String statistic) {
        return of(WatchedCluster.NAMESPACE, name, Map.of(WatchedCluster.DIMENSION, cluster.cluster()), statistic);
    }

    private Metric of(String namespace, String name, Map<String, String> dimensions, String statistic) {
        return Metrics.builder(namespace, name, dimensions, statistic, minutes).region(cluster.region()).build();
    }
}
