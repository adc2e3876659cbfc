package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Names;
import io.vaultdr.model.Runbook;

import software.amazon.awscdk.services.cloudwatch.Alarm;
import software.amazon.awscdk.services.cloudwatch.CfnAlarm;
import software.amazon.awscdk.services.cloudwatch.ComparisonOperator;
import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.amazon.awscdk.services.cloudwatch.MetricOptions;
import software.amazon.awscdk.services.cloudwatch.TreatMissingData;
import software.constructs.Construct;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/** When an alarm pages. Unless it is changed: as soon as the metric is 1 or more. Missing data counts as good. */
public final class AlarmRule {
    /** The longest that CloudWatch lets an alarm wait for its first datapoint. */
    private static final int LONGEST_WARM_UP_MINUTES = 2_880;

    private final String name;
    private final String description;
    private final Supplier<? extends IMetric> metric;
    private String runbook;
    private ComparisonOperator comparison = ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD;
    private double threshold = 1;
    private int periods = 1;
    private TreatMissingData missing = TreatMissingData.NOT_BREACHING;
    private Duration quiet = Duration.ZERO;

    /**
     * Makes a rule.
     *
     * @param name the alarm's whole name
     * @param runbook as {@link Runbook#of} takes it
     * @param metric asked when the alarm is deployed, since a metric starts the CDK
     */
    public AlarmRule(String name, String runbook, String description, Supplier<? extends IMetric> metric) {
        this.name = name;
        this.runbook = runbook;
        this.description = description;
        this.metric = metric;
    }

    /** A rule of a vault, whose runbook has the name of its purpose. */
    public static AlarmRule of(Names names, String purpose, String description, Supplier<? extends IMetric> metric) {
        return new AlarmRule(names.of(purpose), purpose, description, metric);
    }

    /**
     * Pages when something that should happen each {@code every} doesn't: after two times in a row, or two hours late
     * if it is rarer than hourly. CloudWatch's periods slide: in a window as long as {@code every}, a run that comes
     * minutes late would be missing.
     *
     * @param count the metric that counts what happens
     */
    public static AlarmRule silence(String name, String runbook, String description,
            Function<MetricOptions, ? extends IMetric> count, Duration every) {
        boolean often = every.compareTo(Duration.ofHours(1)) <= 0;
        long silence = Math.max(5, often ? every.toMinutes() * 2 : every.toMinutes() + 120);
        int period = often ? 5 : 60;
        return new AlarmRule(name, runbook, description, () -> count.apply(Metrics.sum(period))).below(1)
                .periods(Math.toIntExact(Math.ceilDiv(silence, period)))
                // Until the rest of the stack is there, nothing can happen either.
                .withoutData(Duration.ofMinutes(Math.max(15, silence)));
    }

    public AlarmRule runbook(String other) {
        runbook = other;
        return this;
    }

    public AlarmRule atLeast(double value) {
        return when(ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD, value);
    }

    public AlarmRule above(double value) {
        return when(ComparisonOperator.GREATER_THAN_THRESHOLD, value);
    }

    public AlarmRule below(double value) {
        return when(ComparisonOperator.LESS_THAN_THRESHOLD, value);
    }

    private AlarmRule when(ComparisonOperator operator, double value) {
        comparison = operator;
        threshold = value;
        return this;
    }

    /** Pages after so many periods in a row. */
    public AlarmRule periods(int count) {
        periods = count;
        return this;
    }

    /** Pages without data too, but not for the first {@code wait}, unless data came before. */
    public AlarmRule withoutData(Duration wait) {
        missing = TreatMissingData.BREACHING;
        quiet = wait;
        return this;
    }

    /** Leaves the alarm as it is while there is no data. */
    public AlarmRule stays() {
        missing = TreatMissingData.IGNORE;
        return this;
    }

    /** Makes the alarm without actions. {@link PagingTopic#alarm} makes one that pages. */
    public Alarm create(Construct scope, String id) {
        Alarm alarm = Alarm.Builder.create(scope, id)
                .alarmName(name)
                .alarmDescription(PagingTopic.described(description, runbook))
                .metric(metric.get())
                .comparisonOperator(comparison)
                .threshold(threshold)
                .evaluationPeriods(periods)
                .datapointsToAlarm(periods)
                .treatMissingData(missing)
                .build();
        if (alarm.getNode().getDefaultChild() instanceof CfnAlarm plain && quiet.toMinutes() > 0) {
            // The CDK has no property for it yet.
            plain.addPropertyOverride("WarmUpConfiguration.WarmUpPeriodDurationInMinutes",
                    Math.min(LONGEST_WARM_UP_MINUTES, quiet.toMinutes()));
        }
        return alarm;
    }
}
