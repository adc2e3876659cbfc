package io.vaultdr.runtime;

import io.vaultdr.model.VaultId;

import software.amazon.lambda.powertools.metrics.MetricsFactory;
import software.amazon.lambda.powertools.metrics.model.MetricUnit;

import java.util.List;

/** Publishes a vault's metrics. */
public interface VaultMetrics {
    /** A metric's name ({@code NounOutcome} and unit), value and unit. */
    record Measure(String name, double value, MetricUnit unit) {
        /** A number without a unit. */
        public static Measure count(String name, double value) {
            return new Measure(name, value, MetricUnit.COUNT);
        }
    }

    void publish(List<Measure> measures);

    /**
     * Publishes through the function's log, so in its own region, with the namespace {@code VaultDr} and the dimension
     * {@code Vault}.
     */
    static VaultMetrics embedded(VaultId vault) {
        return measures -> MetricsFactory.getMetricsInstance().flushMetrics(metrics -> {
            metrics.setNamespace("VaultDr");
            metrics.clearDefaultDimensions();
            metrics.addDimension("Vault", vault.value());
            measures.forEach(measure -> metrics.addMetric(measure.name(), measure.value(), measure.unit()));
        });
    }
}
