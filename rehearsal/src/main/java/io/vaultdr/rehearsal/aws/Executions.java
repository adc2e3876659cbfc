package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sfn.SfnClient;
import software.amazon.awssdk.services.sfn.model.ExecutionStatus;
import software.amazon.awssdk.services.sfn.model.HistoryEvent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** Watches executions of state machines in moto: which states they enter, and how they end. */
final class Executions {
    private static final Duration EVERY = Duration.ofMillis(500);

    private final SdkClients aws;
    private final Metrics metrics;
    private final Consumer<AwsEvent> events;
    private final ExecutorService threads;
    private final Set<String> watched = ConcurrentHashMap.newKeySet();

    Executions(SdkClients aws, Metrics metrics, Consumer<AwsEvent> events, ExecutorService threads) {
        this.aws = aws;
        this.metrics = metrics;
        this.events = events;
        this.threads = threads;
    }

    /** Watches an execution until it ends; a second call for the same one does nothing. */
    void watch(String region, String arn) {
        if (!arn.isEmpty() && watched.add(arn)) {
            threads.execute(untilInterrupted(() -> follow(region, arn)));
        }
    }

    private void follow(String region, String arn) throws InterruptedException {
        String name = arn.substring(arn.lastIndexOf(':') + 1);
        events.accept(new AwsEvent.ExecutionChanged(name, "RUNNING"));
        int seen = 0;
        SfnClient client = aws.states(region);
        while (!Thread.currentThread().isInterrupted()) {
            try {
                ExecutionStatus status = client.describeExecution(e -> e.executionArn(arn)).status();
                List<HistoryEvent> history = client.getExecutionHistory(e -> e.executionArn(arn).maxResults(1000))
                        .events();
                for (HistoryEvent event : history.subList(seen, history.size())) {
                    if (event.stateEnteredEventDetails() != null) {
                        events.accept(new AwsEvent.StateEntered(name, event.stateEnteredEventDetails().name()));
                    }
                }
                seen = history.size();
                if (status != ExecutionStatus.RUNNING) {
                    count(region, arn, status);
                    events.accept(new AwsEvent.ExecutionChanged(name, status.toString()));
                    return;
                }
            } catch (SdkException _) {
                // moto is busy. Ask again.
            }
            Thread.sleep(EVERY);
        }
    }

    /** Counts as the metrics of Step Functions do. */
    private void count(String region, String arn, ExecutionStatus status) {
        String machine = arn.substring(0, arn.lastIndexOf(':')).replace(":execution:", ":stateMachine:");
        String metric = switch (status) {
            case SUCCEEDED -> "ExecutionsSucceeded";
            case TIMED_OUT -> "ExecutionsTimedOut";
            case ABORTED -> "ExecutionsAborted";
            default -> "ExecutionsFailed";
        };
        metrics.add(region, "AWS/States", metric, Map.of("StateMachineArn", machine), 1);
    }
}
