package io.vaultdr.workflow;

import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.StepRecord;
import io.vaultdr.failover.Ledger;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.model.StepName;
import io.vaultdr.promotion.Journal;
import io.vaultdr.runtime.Deadline;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One attempt at a step, and its access to the incident in the ledger. A dry run writes nothing there. */
public final class Work implements Journal {
    private final Ledger ledger;
    private final StepName step;
    private final int attempt;
    private final StepInput input;
    private final Deadline deadline;
    private final Map<String, String> result = new HashMap<>();
    private Incident incident;

    Work(Ledger ledger, StepName step, Incident incident, StepInput input, Deadline deadline) {
        this.ledger = ledger;
        this.step = step;
        this.incident = incident;
        this.input = input;
        this.deadline = deadline;
        this.attempt = input.dryRun() ? 1 : own(incident).attempts();
        if (!input.dryRun()) {
            result.putAll(own(incident).result());
        }
    }

    /** The incident, with what this step has written. */
    Incident incident() {
        return incident;
    }

    /** Whether this is a dry run, in which the step leaves out its last call. */
    boolean dryRun() {
        return input.dryRun();
    }

    Deadline deadline() {
        return deadline;
    }

    /** The token with which the execution waits for a person. */
    Optional<Secret> taskToken() {
        return input.taskToken();
    }

    /** Changes the incident in the ledger. A dry run only changes {@link #incident()}. */
    void change(UnaryOperator<Incident> change) {
        incident = dryRun() ? change.apply(incident) : ledger.update(incident, seen -> change.apply(mine(seen)));
    }

    @Override
    public void addFinding(String sentence) {
        change(seen -> seen.withFinding(sentence));
    }

    @Override
    public Map<String, String> remembered() {
        return Map.copyOf(result);
    }

    @Override
    public void remember(Map<String, String> facts) {
        result.putAll(facts);
        if (!dryRun()) {
            write(Optional.empty(), Optional.empty());
        }
    }

    /** Writes that the step is finished. Returns its answer together with what it remembered. */
    Map<String, String> finish(Map<String, String> answer, Instant now) {
        result.putAll(answer);
        write(Optional.of(now), Optional.empty());
        return remembered();
    }

    /** Writes why this attempt failed, if the ledger can be written. */
    void fail(RuntimeException e) {
        // Our own failures never hold a secret. The messages of other exceptions might.
        String text = e instanceof Failure ? String.valueOf(e.getMessage()) : e.getClass().getName();
        try {
            write(Optional.empty(), Optional.of(text));
        } catch (RuntimeException unwritten) {
            e.addSuppressed(unwritten);
        }
    }

    private void write(Optional<Instant> finishedAt, Optional<String> failure) {
        change(seen -> seen.withStep(step,
                new StepRecord(attempt, own(seen).startedAt(), finishedAt, Map.copyOf(result), failure)));
    }

    private Incident mine(Incident seen) {
        if (own(seen).attempts() != attempt) {
            throw new Ledger.StaleEpochException(
                    "%s of %s: a newer attempt has begun than %d".formatted(step, seen.id(), attempt));
        }
        return seen;
    }

    private StepRecord own(Incident seen) {
        StepRecord record = seen.steps().get(step);
        if (record == null) {
            throw new Ledger.StaleEpochException(step + " of " + seen.id() + ": not begun");
        }
        return record;
    }
}
