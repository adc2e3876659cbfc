package io.vaultdr.failover;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Secret;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A vault's state, incidents and history, in a DynamoDB table in its DR region. Every write is conditional and every
 * read is consistent. All methods throw {@link io.vaultdr.model.Failure} when the table can't be reached.
 */
public interface Ledger {
    /** The vault's state. In a new vault home serves, with epoch 0. */
    VaultState state();

    Optional<Incident> incident(Epoch epoch);

    /** The newest incidents, newest first. */
    List<Incident> incidents(int limit);

    /**
     * Opens an incident, if the vault's state is still {@code seen}. Empty when it isn't: read the state again.
     */
    Optional<Incident> open(VaultState seen, Incident incident);

    /**
     * Changes an open incident of the newest epoch. The change may be applied more than once to newer versions
     * (optimistic lock) and must be pure.
     *
     * @throws StaleEpochException when the vault has a newer epoch or the incident is closed
     */
    Incident update(Epoch epoch, UnaryOperator<Incident> change);

    /** The same, but empty if the incident is closed or isn't the newest any more. */
    default Optional<Incident> updateIfOpen(Epoch epoch, UnaryOperator<Incident> change) {
        try {
            return Optional.of(update(epoch, change));
        } catch (StaleEpochException e) {
            return Optional.empty();
        }
    }

    /**
     * Updates without reading the incident first, if it is still {@code seen}.
     *
     * @throws StaleEpochException as {@link #update(Epoch, UnaryOperator)}
     */
    Incident update(Incident seen, UnaryOperator<Incident> change);

    /** Changes the vault's state under an optimistic lock; the change must be pure. */
    VaultState change(UnaryOperator<VaultState> change);

    /**
     * Changes the state and the open incident of the newest epoch in one transaction. If {@code incident} changes
     * nothing, neither is written.
     *
     * @return the incident after the change
     * @throws StaleEpochException as {@link #update(Epoch, UnaryOperator)}
     */
    Incident updateBoth(Epoch epoch, UnaryOperator<VaultState> state, UnaryOperator<Incident> incident);

    /** The newest evaluation; empty before the first. */
    Optional<Assessment> assessment();

    /**
     * Replaces the evaluation whose version this one carries.
     *
     * @return false when another one was stored first: nothing was written
     */
    boolean assess(Assessment assessment);

    /** Stores the task token of the execution that waits for a person. */
    void storeTaskToken(Epoch epoch, Secret token);

    Optional<Secret> taskToken(Epoch epoch);

    /** Appends a line of history. */
    void note(Instant at, Epoch epoch, String event, String detail);

    /** The newest history lines, newest first. */
    List<HistoryLine> history(int limit);

    /** A transition. */
    record HistoryLine(Instant at, Epoch epoch, String event, String detail) {}

    /** The caller's incident is closed or isn't the newest any more. The caller must stop. */
    final class StaleEpochException extends RuntimeException {
        public StaleEpochException(String message) {
            super(message);
        }
    }
}
