package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.Json;

import org.yaml.snakeyaml.Yaml;

import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.logs.LogGroup;
import software.amazon.awscdk.services.logs.RetentionDays;
import software.amazon.awscdk.services.ssm.StringParameter;
import software.constructs.Construct;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The configuration of a node's CloudWatch agent: {@code agent} is its own file, {@code prometheus} is the file of its
 * scraper. Load, memory and disks are reported for the cluster, not for each instance: alarms ask whether any node is
 * full, and nodes come and go. Of the server's telemetry the agent sends only the {@link ServerMetric}s.
 *
 * @see <a href=
 * "https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch-Agent-Configuration-File-Details.html">the
 * agent's configuration</a>
 * @see <a href=
 * "https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch-Agent-PrometheusEC2.html">Prometheus
 * metrics on EC2</a>
 */
final class AgentConfiguration {
    /** Where the node writes the scraper's file. */
    static final String PROMETHEUS_FILE = "/etc/vault-dr/prometheus.yaml";

    /**
     * Both files. Each quantile is a sample of its own, with a label. A summary covers ten seconds, so a longer
     * interval would miss values. The agent names its log stream after the job.
     */
    private static final String TEMPLATE = """
            agent:
              agent: { metrics_collection_interval: 60 }
              metrics:
                namespace: @NAMESPACE@
                aggregation_dimensions: [[Cluster], [Cluster, path]]
                metrics_collected:
                  cpu:
                    measurement: [cpu_usage_active]
                    append_dimensions: { Cluster: @CLUSTER@ }
                    drop_original_metrics: [cpu_usage_active]
                    totalcpu: true
                  mem:
                    measurement: [mem_used_percent]
                    append_dimensions: { Cluster: @CLUSTER@ }
                    drop_original_metrics: [mem_used_percent]
                  disk:
                    measurement: [disk_used_percent]
                    append_dimensions: { Cluster: @CLUSTER@ }
                    drop_original_metrics: [disk_used_percent]
                    drop_device: true
                    resources: [@DISKS@]
              logs:
                logs_collected:
                  files:
                    collect_list:
                      - { file_path: @AUDIT_FILE@, log_group_name: @AUDIT_LOG@, log_stream_name: "{instance_id}" }
                metrics_collected:
                  prometheus:
                    prometheus_config_path: @PROMETHEUS_FILE@
                    log_group_name: @TELEMETRY_LOG@
                    emf_processor:
                      metric_namespace: @NAMESPACE@
                      metric_declaration:
                        - { source_labels: [Cluster], label_matcher: .+, dimensions: [[Cluster]], metric_selectors: [@PLAIN@] }
                        - { source_labels: [quantile], label_matcher: ^0.99$, dimensions: [[Cluster]], metric_selectors: [@0.99@] }
                        - { source_labels: [quantile], label_matcher: ^0.5$, dimensions: [[Cluster]], metric_selectors: [@0.5@] }
            prometheus:
              global: { scrape_interval: 15s, scrape_timeout: 10s }
              scrape_configs:
                - job_name: "{instance_id}"
                  metrics_path: /v1/sys/metrics
                  params: { format: [prometheus] }
                  static_configs:
                    - { targets: ["@METRICS_ADDRESS@"], labels: { Cluster: @CLUSTER@ } }
                  metric_relabel_configs:
                    - { source_labels: [__name__], regex: @ALL@, action: keep }
            """;

    private AgentConfiguration() {}

    /**
     * Makes what the agent needs: the parameter with its configuration, and log groups. New nodes take a changed
     * configuration; old ones do when their unit {@code vault-dr-agent} is restarted.
     */
    static void deploy(Construct scope, WatchedCluster cluster) {
        StringParameter.Builder.create(scope, "Configuration")
                .parameterName(cluster.agentParameter())
                .description("What the CloudWatch agent of " + cluster.cluster() + "'s nodes sends")
                .stringValue(json(cluster))
                .build();
        LogGroup.Builder.create(scope, "Audit")
                .logGroupName(cluster.auditLog())
                .retention(RetentionDays.ONE_YEAR)
                .removalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE)
                .build();
        LogGroup.Builder.create(scope, "Telemetry")
                .logGroupName(cluster.telemetryLog())
                .retention(RetentionDays.TWO_WEEKS)
                .removalPolicy(RemovalPolicy.DESTROY)
                .build();
    }

    /** Lets the agent read its configuration and send metrics and logs. It can't read what other nodes sent. */
    static List<Permission> permissions(WatchedCluster cluster) {
        Names names = cluster.names();
        String region = cluster.region();
        return List.of(
                Permission.on(names.arn("ssm", region, "parameter" + cluster.agentParameter()), "ssm:GetParameter"),
                Permissions.putMetrics(WatchedCluster.NAMESPACE), writeLog(names, region, cluster.auditLog()),
                writeLog(names, region, cluster.telemetryLog()));
    }

    private static Permission writeLog(Names names, String region, String log) {
        return Permission.onPattern(names.arn("logs", region, "log-group:" + log) + ":*",
                "Each node writes a log stream of its own", "logs:CreateLogStream", "logs:DescribeLogStreams",
                "logs:PutLogEvents");
    }

    /**
     * Both files, as the parameter holds them.
     *
     * @throws IllegalStateException if they are too long for a standard parameter
     */
    static String json(WatchedCluster cluster) {
        String yaml = TEMPLATE.replace("@NAMESPACE@", WatchedCluster.NAMESPACE)
                .replace("@CLUSTER@", cluster.cluster())
                .replace("@DISKS@", String.join(", ", cluster.disks()))
                .replace("@AUDIT_FILE@", cluster.auditFile())
                .replace("@AUDIT_LOG@", cluster.auditLog())
                .replace("@TELEMETRY_LOG@", cluster.telemetryLog())
                .replace("@PROMETHEUS_FILE@", PROMETHEUS_FILE)
                .replace("@METRICS_ADDRESS@", WatchedCluster.METRICS_ADDRESS)
                .replace("@PLAIN@", selectors(cluster, ""))
                .replace("@0.99@", selectors(cluster, "0.99"))
                .replace("@0.5@", selectors(cluster, "0.5"))
                .replace("@ALL@",
                        ServerMetric.of(cluster.edition())
                                .stream()
                                .map(ServerMetric::served)
                                .collect(Collectors.joining("|")));
        String json = Json.text(new Yaml().load(yaml));
        if (json.length() > VaultDrStack.STANDARD_PARAMETER) {
            throw new IllegalStateException("the agent's configuration has " + json.length() + " characters, expected "
                    + VaultDrStack.STANDARD_PARAMETER
                    + " at the most, which is what a parameter takes; shorten the vault's name or the paths");
        }
        return json;
    }

    private static String selectors(WatchedCluster cluster, String quantile) {
        return ServerMetric.of(cluster.edition())
                .stream()
                .filter(metric -> metric.quantile().orElse("").equals(quantile))
                .map(metric -> "^" + metric.served() + "$")
                .collect(Collectors.joining(", "));
    }
}
