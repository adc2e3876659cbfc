package io.vaultdr.infra.config;

import java.util.Arrays;
import java.util.Optional;

/**
 * A server's version.
 *
 * @param text as it is written, such as {@code 1.20.4+ent}
 */
public record Version(String text) {
    static Optional<Version> parse(String text) {
        return text.matches("\\d{1,4}\\.\\d{1,4}\\.\\d{1,4}([+-][0-9A-Za-z.+-]{1,40})?")
                ? Optional.of(new Version(text))
                : Optional.empty();
    }

    /** Compares the three numbers only. What follows them names an edition. */
    boolean olderThan(Version other) {
        return Arrays.compare(numbers(), other.numbers()) < 0;
    }

    private int[] numbers() {
        return Arrays.stream(text.split("[.+-]", -1), 0, 3).mapToInt(Integer::parseInt).toArray();
    }

    @Override
    public String toString() {
        return text;
    }
}
