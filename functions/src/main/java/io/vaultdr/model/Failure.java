package io.vaultdr.model;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Something that was tried and failed. The kind says what the caller may do. The message says what was tried, what was
 * seen and what to do next. It never holds a secret or a server's answer.
 */
public abstract sealed class Failure extends RuntimeException {
    private final String seen;
    private final String next;

    private Failure(String tried, String seen, String next, @Nullable Throwable cause) {
        super(tried + ": " + seen + ". " + next, cause);
        this.seen = tried + ": " + seen;
        this.next = next;
    }

    /** The answer of {@code call}; empty if it throws a failure of the {@code expected} kind. */
    public static <T> Optional<T> emptyOn(Class<? extends Failure> expected, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (Failure e) {
            if (expected.isInstance(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** What was tried and what was seen. */
    public String seen() {
        return seen;
    }

    /** What to do next. */
    public String next() {
        return next;
    }

    /** The same kind of failure with more details. */
    public Failure with(String found) {
        return switch (this) {
            case Retryable _ -> new Retryable(seen, found, next, this);
            case Terminal _ -> new Terminal(seen, found, next, this);
            case OutcomeUnknown _ -> new OutcomeUnknown(seen, found, next, this);
        };
    }

    /** Nothing happened; the same call may be made again. */
    public static final class Retryable extends Failure {
        public Retryable(String tried, String seen, String next, @Nullable Throwable cause) {
            super(tried, seen, next, cause);
        }

        public Retryable(String tried, String seen, String next) {
            this(tried, seen, next, null);
        }
    }

    /** Trying again can't help: a person has to change something. */
    public static final class Terminal extends Failure {
        public Terminal(String tried, String seen, String next, @Nullable Throwable cause) {
            super(tried, seen, next, cause);
        }

        public Terminal(String tried, String seen, String next) {
            this(tried, seen, next, null);
        }
    }

    /** The call was sent but not answered, so it may have worked. Read the state before sending it again. */
    public static final class OutcomeUnknown extends Failure {
        public OutcomeUnknown(String tried, String seen, String next, @Nullable Throwable cause) {
            super(tried, seen, next, cause);
        }

        public OutcomeUnknown(String tried, String seen, String next) {
            this(tried, seen, next, null);
        }
    }
}
