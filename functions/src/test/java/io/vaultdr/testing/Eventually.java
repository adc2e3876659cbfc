package io.vaultdr.testing;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Bounded waiting for what a real server does in its own time. */
public final class Eventually {
    /** The pause grows, because most waits are for an election or a timer of several seconds. */
    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long LONGEST_PAUSE_MILLIS = 250;

    private Eventually() {}

    /** Asks until the answer is true; fails after {@code limit}, saying what was waited for. */
    public static void await(String what, Duration limit, BooleanSupplier answer) {
        get(what, limit, () -> answer.getAsBoolean() ? Optional.of(true) : Optional.empty());
    }

    /** Asks until there is an answer; fails after {@code limit}, saying what was waited for. */
    public static <T> T get(String what, Duration limit, Supplier<Optional<T>> answer) {
        long end = System.nanoTime() + limit.toNanos();
        for (long pause = FIRST_PAUSE_MILLIS;; pause = Math.min(pause * 5 / 4, LONGEST_PAUSE_MILLIS)) {
            Optional<T> found = answer.get();
            if (found.isPresent()) {
                return found.get();
            }
            if (System.nanoTime() - end > 0) {
                throw new AssertionError(what + ": not within " + limit);
            }
            try {
                Thread.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(what + ": interrupted", e);
            }
        }
    }
}
