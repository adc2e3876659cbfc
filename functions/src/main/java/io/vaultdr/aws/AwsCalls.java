package io.vaultdr.aws;

import io.vaultdr.model.Failure;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Calls AWS, and turns the SDK's exceptions into {@link Failure}s. */
final class AwsCalls {
    private AwsCalls() {}

    /** A call that changes nothing. It may be repeated. */
    static <T> T read(String tried, Supplier<T> call) {
        return call(tried, call, false, "Look at the cause. The call may be repeated");
    }

    /** The same for something that may not exist. It is empty if the SDK throws {@code absent}. */
    static <T> Optional<T> find(String tried, Class<? extends AwsServiceException> absent, Supplier<T> call) {
        return read(tried, () -> unless(absent::isInstance, call));
    }

    /** A call that changes something. Without an answer its outcome is unknown. */
    static <T> T write(String tried, Supplier<T> call) {
        return write(tried, "Check whether it worked before you repeat it", call);
    }

    /** The same, where {@code next} says what to do after a failure. */
    static <T> T write(String tried, String next, Supplier<T> call) {
        return call(tried, call, true, next);
    }

    /** A change with a condition. It is empty if the service's answer is the {@code expected} refusal. */
    static <T> Optional<T> writeUnless(String tried, Predicate<AwsServiceException> expected, Supplier<T> call) {
        return write(tried, () -> unless(expected, call));
    }

    private static <T> Optional<T> unless(Predicate<AwsServiceException> expected, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (AwsServiceException e) {
            if (expected.test(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static <T> T call(String tried, Supplier<T> call, boolean changes, String next) {
        try {
            return call.get();
        } catch (SdkException e) {
            throw failure(tried, e, changes, next);
        }
    }

    /**
     * The kind of a failed call. Throttled calls may be repeated. Refused calls are terminal. Without an answer, a call
     * that changes something may have worked.
     *
     * @param changes whether the call changes something
     */
    static Failure failure(String tried, SdkException e, boolean changes, String next) {
        if (e instanceof AwsServiceException answer) {
            if (answer.isThrottlingException() || answer.retryable()) {
                return new Failure.Retryable(tried, seen(e), next, e);
            }
            if (answer.statusCode() < 500) {
                return new Failure.Terminal(tried, seen(e), next, e);
            }
        }
        return changes
                ? new Failure.OutcomeUnknown(tried, seen(e), next, e)
                : new Failure.Retryable(tried, seen(e), next, e);
    }

    /** The service's error code and request id, or the network's error. */
    static String seen(SdkException e) {
        return e instanceof AwsServiceException answer && answer.awsErrorDetails() != null
                ? answer.statusCode() + " " + answer.awsErrorDetails().errorCode() + " (request " + answer.requestId()
                        + ")"
                : e.getClass().getSimpleName() + ": " + e.getMessage();
    }
}
