package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.VaultSettings.Flag;
import io.vaultdr.traffic.TrafficFlag;

import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;

import java.time.Duration;
import java.util.List;

/**
 * A traffic flag that is a metric. A datapoint of 1 sends clients to DR. A person writes 0 to send them home. Route
 * 53's health check reads an alarm on this metric.
 *
 * @see <a href=
 * "https://docs.aws.amazon.com/Route53/latest/DeveloperGuide/dns-failover-determining-health-of-endpoints.html">How
 * Route 53 reads an alarm's metric</a>
 */
public record CloudWatchTrafficFlag(CloudWatchClient cloudWatch, Flag.InMetric flag) implements TrafficFlag {
    /** A region that is down must not delay the other one's flag. */
    private static final Duration LIMIT = Duration.ofSeconds(4);

    @Override
    public String place() {
        return flag.region() + " (" + flag.alarm() + ")";
    }

    /** Whether the alarm is in ALARM. It changes a minute or two after a datapoint, and then stays. */
    @Override
    public boolean raised() {
        List<MetricAlarm> found = AwsCalls.read("look at the alarm in " + place(),
                () -> cloudWatch.describeAlarms(request -> request.alarmNames(flag.alarm())
                        .alarmTypes(AlarmType.METRIC_ALARM)
                        .overrideConfiguration(c -> c.apiCallTimeout(LIMIT))))
                .metricAlarms();
        if (found.isEmpty()) {
            throw new Failure.Terminal("look at the alarm in " + place(),
                    "it doesn't exist, so the flag would redirect no clients", "Deploy the vault's traffic stacks");
        }
        return found.getFirst().stateValue() == StateValue.ALARM;
    }

    @Override
    public void raise() {
        MetricDatum turned = MetricDatum.builder().metricName(flag.metric()).value(1.0).build();
        AwsCalls.write("raise the flag in " + place(),
                () -> cloudWatch.putMetricData(request -> request.namespace(flag.namespace())
                        .metricData(turned)
                        .overrideConfiguration(c -> c.apiCallTimeout(LIMIT))));
    }
}
