package io.vaultdr.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vaultdr.rehearsal.aws.AwsEvent.FunctionEnded;

import org.junit.jupiter.api.Test;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class EventLogTest {
    private static final Instant START = Instant.parse("2026-12-01T12:00:00Z");

    private final AtomicInteger givenUp = new AtomicInteger();
    private final EventLog log = new EventLog(
            new Console(new PrintStream(OutputStream.nullOutputStream()), false, Clock.systemUTC()),
            givenUp::incrementAndGet);

    private void end(Duration at, String error) {
        log.add(new FunctionEnded(START.plus(at), "eu-west-1", "probe", Optional.empty(), Optional.of(error)));
    }

    @Test
    void givesUpWhenSixFunctionsTimeOutWithinAMinute() {
        for (int second = 0; second < 5; second++) {
            end(Duration.ofSeconds(second), "Sandbox.Timedout");
        }
        assertEquals(0, givenUp.get());
        end(Duration.ofSeconds(59), "Sandbox.Timedout");
        assertEquals(1, givenUp.get());
    }

    @Test
    void goesOnWhenFunctionsFailOtherwiseOrSeldom() {
        for (int n = 0; n < 20; n++) {
            end(Duration.ofSeconds(n), "Runtime.ExitError");
            end(Duration.ofSeconds(15L * n), "Sandbox.Timedout");
        }
        assertEquals(0, givenUp.get());
    }
}
