package io.vaultdr.rehearsal;

import io.vaultdr.model.Side;
import io.vaultdr.snapshot.Proof;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;

/** What differs between strategies in a rehearsal: where clients go, what watches the vault, and what it decided. */
public interface RehearsedStrategy {
    /** How many clients write, and how many read. */
    int clients();

    /** The side that a client uses now, by its number from 1 on. */
    Side sideOf(int client);

    /** Starts the functions that watch the vault, and their schedules. Meanwhile it waits for {@code proof}. */
    void watch(Callable<Proof> proof) throws Exception;

    /** What has to be done many times a second. */
    default List<Runnable> ticks() {
        return List.of();
    }

    /** After the scenario: waits until clients have followed. */
    default void awaitClients(Clients clients) throws Exception {}

    /** The side on which acknowledged writes are looked for. */
    Side serving();

    /** What happened between two moments. */
    StrategyReport report(Clients clients, Instant start, Instant end);
}
