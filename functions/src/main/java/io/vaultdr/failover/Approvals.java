package io.vaultdr.failover;

import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Secret;

import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Answers the question that an incident waits for, by a person or by new evidence. First the answer is written into the
 * ledger, if there is none yet. Then the waiting execution continues and reads the answer there. Only the ledger and
 * this class know the execution's token.
 */
public record Approvals(Ledger ledger, Executions executions, Clock clock) {
    /** A person approves, and accepts the loss that the incident predicts. */
    public Answer approve(Epoch epoch, String by, String requestId) {
        Instant now = clock.instant();
        return answer(epoch, i -> new Approval.Approved(by, now, requestId, i.predictedLoss()));
    }

    public Answer reject(Epoch epoch, String by, String requestId) {
        Instant now = clock.instant();
        return answer(epoch, i -> new Approval.Rejected(by, now, requestId));
    }

    /** The stage is automatic and there is no reason to ask any more. */
    public Answer release(Epoch epoch) {
        Instant now = clock.instant();
        return answer(epoch, i -> new Approval.Released(now));
    }

    /** Home serves again. */
    public Answer withdraw(Epoch epoch) {
        Instant now = clock.instant();
        return answer(epoch, i -> new Approval.Withdrawn(now));
    }

    /**
     * Continues the execution of an incident that is answered. A function may have died between writing the answer and
     * continuing the execution.
     *
     * @param incident as it was read; may be answered or not
     * @return whether an execution was waiting
     */
    public boolean resumeAnswered(Incident incident) {
        if (!answered(incident.approval())) {
            return false;
        }
        // The token is read before the incident. If the question is asked again, the incident changes first and the new
        // token comes later. So an old answer never continues a new question.
        Optional<Secret> token = ledger.taskToken(incident.epoch());
        return token.isPresent()
                && ledger.incident(incident.epoch()).filter(seen -> answered(seen.approval())).isPresent()
                && executions.resume(token.get());
    }

    private Answer answer(Epoch epoch, Function<Incident, Approval> choice) {
        Optional<Incident> open = ledger.updateIfOpen(epoch,
                seen -> seen.approval() instanceof Approval.Waiting ? seen.withApproval(choice.apply(seen)) : seen);
        if (open.isEmpty()) {
            return new Answer.NotWaiting("incident " + epoch + " is not open");
        }
        Incident incident = open.get();
        Approval stored = incident.approval();
        // The same answer again: the first one may have died before it continued the execution.
        if (stored.getClass() != choice.apply(incident).getClass()) {
            return new Answer.NotWaiting(incident.id() + " has the answer " + stored.getClass().getSimpleName());
        }
        ledger.taskToken(epoch).ifPresent(executions::resume);
        return new Answer.Taken(incident);
    }

    private static boolean answered(Approval approval) {
        return switch (approval) {
            case Approval.Approved _,Approval.Rejected _,Approval.Released _ -> true;
            case Approval.Withdrawn _,Approval.Unanswered _ -> true;
            case Approval.NotNeeded _,Approval.Needed _,Approval.Waiting _ -> false;
        };
    }

    /** Whether an answer was accepted. */
    public sealed interface Answer {
        record Taken(Incident incident) implements Answer {}

        /** No question is open; {@code seen} says why. */
        record NotWaiting(String seen) implements Answer {}
    }
}
