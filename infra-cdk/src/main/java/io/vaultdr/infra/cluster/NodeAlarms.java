package io.vaultdr.infra.cluster;

import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.PagingTopic;

import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.constructs.Construct;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The alarms of a made cluster. Some hold only while one of its nodes leads. Without a leader the cluster may be blank,
 * as a standby in the DR region always is and home is until it is set up, and a blank node reports the same as a sealed
 * one.
 *
 * @see <a href="https://developer.hashicorp.com/vault/docs/internals/telemetry/key-metrics">Vault's key metrics</a>
 */
final class NodeAlarms extends Construct {
    /** A commit takes about a network round trip and a write to disk: 3 to 10 ms on gp3. */
    private static final int SLOW_COMMIT_MILLIS = 250;

    /** A leader steps down if its followers don't answer for 2.5 s. */
    private static final int LATE_CONTACT_MILLIS = 500;

    /** Autopilot considers a node unhealthy that is behind by more. */
    private static final int LAG_ENTRIES = 10_000;

    /** A new cluster is set up within this time. */
    private static final Duration SET_UP = Duration.ofHours(1);

    private static final String LED = "while a node leads";

    private final WatchedCluster cluster;
    private final Map<String, AlarmRule> rules = new LinkedHashMap<>();

    /** Makes the alarms; {@code unhealthyTargets} counts unhealthy targets of the load balancer each minute. */
    NodeAlarms(Construct scope, String id, WatchedCluster cluster, PagingTopic pages, IMetric unhealthyTargets) {
        super(scope, id);
        this.cluster = cluster;
        serving(unhealthyTargets);
        raft();
        hosts();
        audit();
        rules.forEach((its, rule) -> pages.alarm(this, its, rule));
    }

    /** The alarms that stop a replacement of nodes. */
    static List<String> unwell(WatchedCluster cluster) {
        if (cluster.activeActive()) {
            // The others have data only in the region of the leader.
            return List.of(cluster.names().of("fault-tolerance"), cluster.alarm("targets-unhealthy"));
        }
        Stream<String> both = Stream.of("tolerance-low", "node-sealed");
        return (cluster.alwaysLeads() ? Stream.concat(Stream.of("no-leader"), both) : both).map(cluster::alarm)
                .toList();
    }

    private void serving(IMetric unhealthyTargets) {
        NodeMetrics minute = new NodeMetrics(cluster, 1);
        if (cluster.alwaysLeads()) {
            alarm("NoLeader", "no-leader", "No node leads, or no node reports it.",
                    minute.server(ServerMetric.ACTIVE, "Maximum")).below(1).periods(3).withoutData(SET_UP);
        }
        alarm("Sealed", "node-sealed", "A node is sealed.",
                minute.whileLed(minute.server(ServerMetric.UNSEALED, "Minimum"), 1, LED)).below(1).periods(3);
        AlarmRule targets = alarm("Targets", "targets-unhealthy",
                "The load balancer doesn't send clients to a node that should serve.",
                cluster.activeActive() ? unhealthyTargets : minute.whileLed(unhealthyTargets, 0, LED)).periods(10);
        if (cluster.activeActive()) {
            targets.withoutData(SET_UP);
        }
        alarm("Missing", "nodes-missing", "The group has had too few nodes for a quarter of an hour.", minute.missing())
                .periods(15);
    }

    private void raft() {
        NodeMetrics minute = new NodeMetrics(cluster, 1);
        alarm("Tolerance", "tolerance-low", "The quorum is lost when one more node fails.",
                minute.server(ServerMetric.FAILURE_TOLERANCE, "Minimum")).below(1).periods(5);
        alarm("Unhealthy", "node-unhealthy", "Autopilot considers a node unhealthy.",
                minute.server(ServerMetric.NODE_HEALTHY, "Minimum")).below(1).periods(10);
        alarm("CutOff", "standby-cut-off", "A standby's heartbeats don't reach the leader.",
                new NodeMetrics(cluster, 5).server(ServerMetric.ECHO_ERRORS, "Sum")).atLeast(5);
        alarm("Elections", "elections", "There were three elections or more within a quarter of an hour.",
                new NodeMetrics(cluster, 15).elections()).atLeast(3);
        alarm("CommitTime", "raft-slow", "Writes are slow: the slowest commits take more than a quarter of a second.",
                minute.server(ServerMetric.COMMIT_TIME, "Average")).above(SLOW_COMMIT_MILLIS).periods(10);
        alarm("LastContact", "contact-late", "Followers answer the leader late.",
                minute.server(ServerMetric.LAST_CONTACT, "Average")).runbook("raft-slow")
                .above(LATE_CONTACT_MILLIS)
                .periods(10);
        alarm("Lag", "follower-lag", "A follower is far behind the leader.",
                minute.server(ServerMetric.FOLLOWER_LAG, "Maximum")).above(LAG_ENTRIES).periods(5);
    }

    private void hosts() {
        NodeMetrics five = new NodeMetrics(cluster, 5);
        for (String disk : cluster.disks()) {
            String name = disk.equals("/") ? "" : disk.replace('/', '-');
            alarm("Disk" + name, "disk-full" + name, "A node's disk at " + disk + " is over 80 % full.",
                    five.disk(disk)).runbook("disk-full").above(80);
        }
        alarm("Memory", "memory-high", "A node uses more than 85 % of its memory.", five.memory()).above(85).periods(3);
        alarm("Cpu", "cpu-high", "A node's processors have been over 80 % busy for a quarter of an hour.", five.cpu())
                .above(80)
                .periods(3);
        if (cluster.burstable()) {
            alarm("Credits", "cpu-credits", "A node's CPU credits run out.", five.credits()).runbook("cpu-high")
                    .below(50)
                    .periods(3);
        }
    }

    private void audit() {
        NodeMetrics five = new NodeMetrics(cluster, 5);
        alarm("AuditRequests", "audit-failing", "No audit device can log requests, so the server refuses them.",
                five.server(ServerMetric.AUDIT_REQUEST_FAILURES, "Sum"));
        alarm("AuditResponses", "audit-failing-responses",
                "No audit device can log responses, so the server holds them back.",
                five.server(ServerMetric.AUDIT_RESPONSE_FAILURES, "Sum")).runbook("audit-failing");
        // Functions log in each minute, so a cluster that serves always writes audit lines.
        String silent = "No lines of the audit log have arrived for half an hour.";
        if (cluster.alwaysLeads()) {
            alarm("AuditSilence", "audit-silent", silent, five.auditLines()).below(1).periods(6).withoutData(SET_UP);
        } else {
            alarm("AuditSilence", "audit-silent", silent, five.whileLed(five.auditLines(), 1, "audit lines")).below(1)
                    .periods(6);
        }
    }

    private AlarmRule alarm(String id, String purpose, String description, IMetric metric) {
        AlarmRule rule = new AlarmRule(cluster.alarm(purpose), purpose, cluster.cluster() + ": " + description,
                () -> metric);
        rules.put(id, rule);
        return rule;
    }
}
