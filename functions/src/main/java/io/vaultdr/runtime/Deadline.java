package io.vaultdr.runtime;

import io.vaultdr.model.Failure;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * When a function has to end.
 *
 * @param at when Lambda ends the function, minus the time for cleaning up
 */
public record Deadline(Clock clock, Instant at) {
    /**
     * The deadline of an invocation.
     *
     * @param remainingMillis {@code context::getRemainingTimeInMillis}
     * @param reserve the time for cleaning up
     */
    public static Deadline of(Clock clock, IntSupplier remainingMillis, Duration reserve) {
        return new Deadline(clock, clock.instant().plusMillis(remainingMillis.getAsInt()).minus(reserve));
    }

    /** The time that is left, never negative. */
    public Duration left() {
        Duration left = Duration.between(clock.instant(), at);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** This deadline, or {@code limit} from now if that is earlier. */
    public Deadline within(Duration limit) {
        Instant other = clock.instant().plus(limit);
        return other.isBefore(at) ? new Deadline(clock, other) : this;
    }

    /**
     * Calls {@code look} until it gives an answer or the time is over; at least once.
     *
     * @param every the pause between two calls
     */
    public <T> Optional<T> poll(Duration every, Supplier<Optional<T>> look) {
        while (true) {
            Optional<T> answer = look.get();
            if (answer.isPresent() || left().compareTo(every) < 0) {
                return answer;
            }
            try {
                Thread.sleep(every);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Failure.Retryable("wait", "interrupted", "The next run continues here.", e);
            }
        }
    }

    /** Waits as {@link #poll} does until {@code condition} holds. Returns whether it does. */
    public boolean await(Duration every, BooleanSupplier condition) {
        return poll(every, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty()).isPresent();
    }

    /** Whether nothing is left. */
    public boolean passed() {
        return !clock.instant().isBefore(at);
    }
}
