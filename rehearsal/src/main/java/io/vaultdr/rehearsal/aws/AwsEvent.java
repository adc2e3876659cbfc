package io.vaultdr.rehearsal.aws;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Something that happened in the simulated AWS, for the console, the timeline and the report. */
public sealed interface AwsEvent {
    record FunctionStarted(String region, String function) implements AwsEvent {}

    /**
     * A function has ended.
     *
     * @param coldStart from the start of its JVM to the first call for work
     * @param error the error's type
     */
    record FunctionEnded(Instant at, String region, String function, Optional<Duration> coldStart,
            Optional<String> error) implements AwsEvent {}

    /** A function wrote a log line of the level WARN or ERROR. */
    record Logged(String function, String level, String line) implements AwsEvent {}

    record AlarmChanged(Instant at, String alarm, String from, String to) implements AwsEvent {}

    /** An execution of a state machine started or ended. */
    record ExecutionChanged(String execution, String status) implements AwsEvent {}

    record StateEntered(String execution, String state) implements AwsEvent {}

    /** A call was answered with AccessDenied, because the function's role doesn't grant it. */
    record CallDenied(String function, String action, String resource) implements AwsEvent {}

    /** A message was published to a topic. */
    record Paged(Instant at, String subject, String message) implements AwsEvent {}

    /** A document of Run Command ended on a machine. */
    record CommandRun(String document, String instance, int exitCode) implements AwsEvent {}

    /** The desired capacity of a group was set. */
    record CapacityChanged(String group, int desired) implements AwsEvent {}

    /** An instance of a group changed its lifecycle state. */
    record InstanceChanged(Instant at, String instance, String zone, String state) implements AwsEvent {}

    /** An instance refresh began or ended. */
    record RefreshChanged(String group, String status) implements AwsEvent {}

    /** A load balancer found a target healthy or unhealthy. */
    record TargetChanged(String loadBalancer, String target, boolean healthy) implements AwsEvent {}
}
