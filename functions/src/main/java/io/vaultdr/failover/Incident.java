package io.vaultdr.failover;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Loss;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.StepName;
import io.vaultdr.model.VaultId;

import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A failover or the attempt at one: what was known when it opened, and everything that was done since.
 *
 * @param requestedBy {@code evidence}, or the name that a person gave
 * @param diagnosis the diagnosis' name at opening
 * @param evidence one line for each vantage, at opening
 * @param gates every gate that applied at opening
 * @param overridden gates that a person overrode
 * @param verdict the verdict at opening
 * @param wouldHave the verdict if the stage had been automatic
 * @param predictedLoss what restoring the newest snapshot would lose
 * @param lastServed when home last served, if that is known; it moves on if home still serves some clients while a
 * person is asked
 * @param approval whether a person has to approve, and what the answer was
 * @param steps what each step did
 * @param execution the execution's ARN once it was started
 * @param findings what people have to know, a sentence each: what couldn't be fenced, what was lost
 * @param outcome how it ended; {@code OPEN} while it goes on
 */
public record Incident(VaultId vault, Epoch epoch, Instant openedAt, String requestedBy, String diagnosis,
        Map<String, String> evidence, List<String> gates, List<String> overridden, String verdict, String wouldHave,
        Loss predictedLoss, Optional<Instant> lastServed, Approval approval, Map<StepName, StepRecord> steps,
        Optional<String> execution, List<String> findings, Outcome outcome, Optional<Instant> closedAt, long version) {

    /** {@code <vault>-<epoch>}. */
    public String id() {
        return vault + "-" + epoch;
    }

    /** What {@code step} answered; empty until it has finished. */
    public Optional<Map<String, String>> finished(StepName step) {
        return Optional.ofNullable(steps.get(step)).filter(it -> it.finishedAt().isPresent()).map(StepRecord::result);
    }

    public Incident withApproval(Approval next) {
        return copy(predictedLoss, lastServed, next, steps, execution, findings, outcome, closedAt);
    }

    public Incident withStep(StepName step, StepRecord record) {
        Map<StepName, StepRecord> next = new EnumMap<>(StepName.class);
        next.putAll(steps);
        next.put(step, record);
        return copy(predictedLoss, lastServed, approval, next, execution, findings, outcome, closedAt);
    }

    public Incident withExecution(String arn) {
        return copy(predictedLoss, lastServed, approval, steps, Optional.of(arn), findings, outcome, closedAt);
    }

    /** The same incident with one more finding, unless it has that one already. */
    public Incident withFinding(String sentence) {
        return withFindings(List.of(sentence));
    }

    /** The same for several. */
    public Incident withFindings(List<String> sentences) {
        List<String> next = Stream.concat(findings.stream(), sentences.stream()).distinct().toList();
        return copy(predictedLoss, lastServed, approval, steps, execution, next, outcome, closedAt);
    }

    public Incident closed(Outcome end, Instant at) {
        return copy(predictedLoss, lastServed, approval, steps, execution, findings, end, Optional.of(at));
    }

    /**
     * The same incident with another predicted loss.
     *
     * @param served when home last served
     */
    public Incident withPredictedLoss(Loss next, Optional<Instant> served) {
        return copy(next, served, approval, steps, execution, findings, outcome, closedAt);
    }

    private Incident copy(Loss nextLoss, Optional<Instant> nextServed, Approval nextApproval,
            Map<StepName, StepRecord> nextSteps, Optional<String> nextExecution, List<String> nextFindings,
            Outcome nextOutcome, Optional<Instant> nextClosedAt) {
        return new Incident(vault, epoch, openedAt, requestedBy, diagnosis, evidence, gates, overridden, verdict,
                wouldHave, nextLoss, nextServed, nextApproval, nextSteps, nextExecution, nextFindings, nextOutcome,
                nextClosedAt, version);
    }

    public Incident withVersion(long next) {
        return new Incident(vault, epoch, openedAt, requestedBy, diagnosis, evidence, gates, overridden, verdict,
                wouldHave, predictedLoss, lastServed, approval, steps, execution, findings, outcome, closedAt, next);
    }

    /** Whether a person has to approve, and what the answer was. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
    @JsonSubTypes({
            @JsonSubTypes.Type(Approval.NotNeeded.class),
            @JsonSubTypes.Type(Approval.Needed.class),
            @JsonSubTypes.Type(Approval.Waiting.class),
            @JsonSubTypes.Type(Approval.Approved.class),
            @JsonSubTypes.Type(Approval.Rejected.class),
            @JsonSubTypes.Type(Approval.Released.class),
            @JsonSubTypes.Type(Approval.Withdrawn.class),
            @JsonSubTypes.Type(Approval.Unanswered.class)})
    public sealed interface Approval {
        /** No approval is needed. */
        record NotNeeded() implements Approval {}

        /** A person has to be asked, for these reasons. */
        record Needed(List<String> reasons) implements Approval {}

        /** A person was asked. The ledger holds the task token of the execution that waits. */
        record Waiting(List<String> reasons, Instant askedAt) implements Approval {}

        /** A person approved, and accepted the loss that was predicted then. */
        record Approved(String by, Instant at, String requestId, Loss acceptedLoss) implements Approval {}

        /** A person rejected. */
        record Rejected(String by, Instant at, String requestId) implements Approval {}

        /** The stage is automatic and there was no reason to ask any more. */
        record Released(Instant at) implements Approval {}

        /** Home served again before a person answered. */
        record Withdrawn(Instant at) implements Approval {}

        /** Nobody answered in time. */
        record Unanswered(Instant at) implements Approval {}
    }

    /**
     * What a step did.
     *
     * @param attempts how often it began; more than once if it was killed
     * @param result what it found and did, without secrets; a repetition gets the same answer
     */
    public record StepRecord(int attempts, Instant startedAt, Optional<Instant> finishedAt, Map<String, String> result,
            Optional<String> failure) {}
}
