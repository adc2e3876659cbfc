package io.vaultdr.workflow;

import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.failover.Incident.StepRecord;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.VaultState.Phase;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Loss;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.StepName;
import io.vaultdr.runtime.Deadline;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs a step of an incident once, even if it is called more often. It writes into the ledger that the step begins,
 * does the work, and writes the answer.
 *
 * <ul>
 * <li>If the step is already finished, it gives the same answer and does nothing.
 * <li>If the incident is closed or isn't the newest, it throws {@link Ledger.StaleEpochException} and does nothing.
 * <li>If an earlier attempt was killed, the step continues with what that one remembered.
 * <li>If a newer attempt has begun, this one can't write any more.
 * </ul>
 */
public record StepRunner(Ledger ledger, Clock clock) {
    /** Runs {@code step} for {@code input} and gives its answer. */
    public Map<String, String> run(Step step, StepInput input, Deadline deadline) {
        if (input.dryRun()) {
            return step.perform(new Work(ledger, step.name(), dryIncident(input), input, deadline));
        }
        Incident incident;
        try {
            incident = begin(step, input);
        } catch (Ledger.StaleEpochException e) {
            // A finished step keeps its answer after the incident.
            return ledger.incident(input.epoch()).flatMap(it -> answer(step, it)).orElseThrow(() -> e);
        }
        Optional<Map<String, String>> before = answer(step, incident);
        if (before.isPresent()) {
            return before.get();
        }
        Work work = new Work(ledger, step.name(), incident, input, deadline);
        Map<String, String> result;
        try {
            result = step.perform(work);
        } catch (Ledger.StaleEpochException e) {
            throw e;
        } catch (RuntimeException e) {
            work.fail(e);
            throw e;
        }
        return work.finish(result, clock.instant());
    }

    /** The step's final answer. */
    private static Optional<Map<String, String>> answer(Step step, Incident incident) {
        return Optional.ofNullable(incident.steps().get(step.name()))
                .filter(record -> record.finishedAt().isPresent() && step.settled(record))
                .map(StepRecord::result);
    }

    /** Writes that an attempt begins, unless the step has a final answer. */
    private Incident begin(Step step, StepInput input) {
        Instant now = clock.instant();
        Epoch epoch = input.epoch();
        return ledger.updateBoth(epoch, state -> state.withPhase(new Phase.Changing(epoch, step.name())),
                incident -> answer(step, incident).isPresent()
                        ? incident
                        : incident.withStep(step.name(), begun(incident, step.name(), now)));
    }

    private static StepRecord begun(Incident incident, StepName step, Instant now) {
        StepRecord before = incident.steps().get(step);
        return before == null
                ? new StepRecord(1, now, Optional.empty(), Map.of(), Optional.empty())
                : new StepRecord(before.attempts() + 1, before.startedAt(), Optional.empty(), before.result(),
                        Optional.empty());
    }

    /** The incident of a dry run, which isn't in the ledger. */
    private Incident dryIncident(StepInput input) {
        return new Incident(input.vault(), input.epoch(), clock.instant(), "dry run", "DRY_RUN", Map.of(), List.of(),
                List.of(), "DRY_RUN", "DRY_RUN", new Loss(Duration.ZERO, OptionalLong.empty()), Optional.empty(),
                // Judge sees by it whether AskApproval has already run.
                input.asked() ? new Approval.Released(clock.instant()) : new Approval.NotNeeded(), Map.of(),
                Optional.empty(), List.of(), Outcome.OPEN, Optional.empty(), 0);
    }
}
