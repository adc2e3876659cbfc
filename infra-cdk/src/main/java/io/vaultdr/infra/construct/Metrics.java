package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Names;

import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.amazon.awscdk.services.cloudwatch.MathExpression;
import software.amazon.awscdk.services.cloudwatch.Metric;
import software.amazon.awscdk.services.cloudwatch.MetricOptions;

import java.util.Map;
import java.util.TreeMap;

/** Metrics by their names. */
public final class Metrics {
    private Metrics() {}

    /** A metric that the functions report of their vault. */
    public static Metric ofVault(Names names, String name, String statistic, int minutes) {
        return builder("VaultDr", name, Map.of("Vault", names.vault().value()), statistic, minutes).build();
    }

    /** Asks for the sum of each period. */
    public static MetricOptions sum(int minutes) {
        return MetricOptions.builder().period(CdkDurations.minutes(minutes)).statistic("Sum").build();
    }

    public static IMetric math(String expression, String label, Map<String, IMetric> metrics, int minutes) {
        return MathExpression.Builder.create()
                .expression(expression)
                .label(label)
                .usingMetrics(new TreeMap<>(metrics))
                .period(CdkDurations.minutes(minutes))
                .build();
    }

    public static Metric.Builder builder(String namespace, String name, Map<String, String> dimensions,
            String statistic, int minutes) {
        return Metric.Builder.create()
                .namespace(namespace)
                .metricName(name)
                .dimensionsMap(new TreeMap<>(dimensions))
                .statistic(statistic)
                .period(CdkDurations.minutes(minutes));
    }
}
