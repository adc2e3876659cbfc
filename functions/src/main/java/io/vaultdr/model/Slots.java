package io.vaultdr.model;

import java.time.Duration;
import java.time.Instant;

/**
 * The time slots in which vantages probe. Slot <i>n</i> begins <i>n</i> × length after 1970, so every vantage counts
 * the same slots.
 *
 * @param length how long a slot lasts; ten seconds, or less in some rehearsals
 */
public record Slots(Duration length) {
    /** How many slots a diagnosis looks at: two minutes. */
    public static final int WINDOW = 12;

    /** The length of a slot unless something else is configured. */
    public static final Duration DEFAULT_LENGTH = Duration.ofSeconds(10);

    public Slots {
        if (length.toMillis() < 100 || length.toMinutes() > 1) {
            throw new IllegalArgumentException("slot length " + length + ": expected 100 ms to 1 min");
        }
    }

    /** The slot that is running at {@code time}. */
    public long at(Instant time) {
        return Math.floorDiv(time.toEpochMilli(), length.toMillis());
    }

    /** The newest slot that is over at {@code time}. */
    public long lastComplete(Instant time) {
        return at(time) - 1;
    }

    public Instant start(long slot) {
        return Instant.ofEpochMilli(slot * length.toMillis());
    }

    /** When {@code slot} is over and the next one begins. */
    public Instant end(long slot) {
        return start(slot + 1);
    }

    public Duration span(int count) {
        return length.multipliedBy(count);
    }

    public Duration window() {
        return span(WINDOW);
    }
}
