package io.vaultdr.handler;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Event;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** One call of a function. */
record Invocation(ScheduledEvent event, Context context) {
    /** The time that is reserved for cleaning up and for the answer. */
    private static final Duration RESERVE = Duration.ofSeconds(8);

    /** What the event asks for. */
    Event asked() {
        return Event.of(event);
    }

    /** The minute that the schedule meant, the same when the event is delivered again. */
    Instant time() {
        if (event.getTime() == null) {
            throw new Failure.Terminal("read the scheduled event", "it has no time",
                    "Send an EventBridge event such as events/take-snapshot.json");
        }
        return Instant.ofEpochMilli(event.getTime().getMillis());
    }

    /** When the work has to be done: some seconds before Lambda ends the function. */
    Deadline deadline() {
        return deadline(RESERVE);
    }

    /** The same, with another reserve. */
    Deadline deadline(Duration reserve) {
        return Deadline.of(Clock.systemUTC(), context::getRemainingTimeInMillis, reserve);
    }

    /** An id that sorts after the ids of earlier invocations. */
    String sortableId() {
        return "%019d-%s".formatted(System.currentTimeMillis(), context.getAwsRequestId());
    }
}
