package io.vaultdr.drill;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import io.vaultdr.drill.DrillReport.StageTime;
import io.vaultdr.model.Failure;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a drill. It is the data of the execution, so it holds no secret. Each phase answers with the next state.
 *
 * @param requestedBy who started it: a name, or {@code schedule}
 * @param snapshot the id of the snapshot that the drill takes
 * @param invokedAt when TakeSnapshot was invoked
 * @param provenBefore the newest proven snapshot when the drill began
 * @param arrivedAt when the manifest arrived in the bucket where it is proven
 * @param dryRun the ARN of the dry run's execution
 * @param outcome how it ended; empty while it runs, and if the goals aren't checked yet
 * @param why why it ended early, for people
 * @param over whether only the report is left, and before it the drill's own cluster if {@code
 *     boots}
 * @param boots whether the drill also promotes a cluster of its own
 * @param node the first node of that cluster
 * @param booted the stages of that cluster and their times
 * @param failure the error that the state machine caught
 */
public record DrillState(Optional<String> requestedBy, Optional<String> snapshot, Optional<Instant> invokedAt,
        Optional<ProvenBefore> provenBefore, Optional<Instant> arrivedAt, Optional<String> dryRun,
        Optional<Outcome> outcome, Optional<String> why, boolean over, boolean boots, Optional<URI> node,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<StageTime> booted, Optional<Caught> failure) {
    public DrillState {
        booted = List.copyOf(booted);
    }

    /** How a drill ended. */
    public enum Outcome {
        /** Everything worked, within both goals. */
        MET,
        /** Everything worked, but took longer than a goal allows. */
        GOALS_MISSED,
        /** Something failed. */
        FAILED,
        /** An incident opened during the drill. */
        STOPPED_BY_INCIDENT,
        /** It didn't begin, because the vault was paused or an incident was open. */
        REFUSED
    }

    /** The newest proven snapshot when the drill began. */
    public record ProvenBefore(String id, Instant takenAt) {}

    /** An error of the state machine. Its cause is the function's answer as JSON. */
    public record Caught(@JsonProperty("Error") String error, @JsonProperty("Cause") Optional<String> cause) {}

    /** A value that an earlier phase has put into {@code field}. */
    static <T> T required(Optional<T> value, String field) {
        return value.orElseThrow(() -> new Failure.Terminal("continue the drill", "its state has no " + field,
                "Run its phases in their order, BEGIN first"));
    }

    DrillState invoked(String id, Instant at, Optional<ProvenBefore> before) {
        return new DrillState(requestedBy, Optional.of(id), Optional.of(at), before, arrivedAt, dryRun, outcome, why,
                over, boots, node, booted, failure);
    }

    DrillState arrived(Instant at) {
        return new DrillState(requestedBy, snapshot, invokedAt, provenBefore, Optional.of(at), dryRun, outcome, why,
                over, boots, node, booted, failure);
    }

    DrillState dryRunStarted(String arn) {
        return new DrillState(requestedBy, snapshot, invokedAt, provenBefore, arrivedAt, Optional.of(arn), outcome, why,
                over, boots, node, booted, failure);
    }

    /**
     * Everything is done except the report.
     *
     * @param thenBoots whether the drill's own cluster comes before the report
     */
    DrillState done(boolean thenBoots) {
        return new DrillState(requestedBy, snapshot, invokedAt, provenBefore, arrivedAt, dryRun, outcome, why, true,
                thenBoots, node, booted, failure);
    }

    DrillState ended(Outcome how, String reason) {
        return new DrillState(requestedBy, snapshot, invokedAt, provenBefore, arrivedAt, dryRun, Optional.of(how),
                Optional.of(reason), true, boots, node, booted, failure);
    }

    /** The first node of the drill's own cluster answers at {@code address}. */
    DrillState withNode(URI address) {
        return new DrillState(requestedBy, snapshot, invokedAt, provenBefore, arrivedAt, dryRun, outcome, why, over,
                boots, Optional.of(address), booted, failure);
    }

    /** A stage of the drill's own cluster took {@code time}. If it is repeated, the last time counts. */
    DrillState withStage(String stage, Instant began, Duration time) {
        List<StageTime> stages = new ArrayList<>(booted);
        stages.removeIf(it -> it.name().equals(stage));
        stages.add(StageTime.measured(stage, began, time));
        return new DrillState(requestedBy, snapshot, invokedAt, provenBefore, arrivedAt, dryRun, outcome, why, over,
                boots, node, stages, failure);
    }
}
