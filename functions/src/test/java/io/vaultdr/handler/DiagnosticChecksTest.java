package io.vaultdr.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.failover.TestVault;
import io.vaultdr.model.Check;
import io.vaultdr.model.Check.Result;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.snapshot.SealKeys;
import io.vaultdr.vault.ServerChecks.Expected;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class DiagnosticChecksTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static DiagnosticChecks none() {
        return new DiagnosticChecks(LambdaFunctionTest.adapters());
    }

    @Test
    void runAtOnceAndAreReportedInTheirOrder() {
        CountDownLatch both = new CountDownLatch(2);
        DiagnosticChecks checks = none();
        for (String target : List.of("first", "second")) {
            checks.check("meeting", target, () -> {
                both.countDown();
                try {
                    return "met " + both.await(10, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
        assertEquals(List.of(Check.ok("meeting", "first", "met true"), Check.ok("meeting", "second", "met true")),
                checks.run(LIMIT));
    }

    @Test
    void reportAFailureAndItsRemedyWithoutEndingTheOthers() {
        assertEquals(
                List.of(Check.failed("ledger", "table", "read it: 403", "Allow it"),
                        Check.notLookedAt("document", "stop", "it stops servers"),
                        Check.failed("several", "all", "ask: silence", "Ask again")),
                none().check(Check.LEDGER, "table", () -> {
                    throw new Failure.Terminal("read it", "403", "Allow it");
                }).skip(Check.DOCUMENT, "stop", "it stops servers").all("several", "all", () -> {
                    throw new Failure.Retryable("ask", "silence", "Ask again");
                }).run(LIMIT));
    }

    @Test
    void oneThatHangsIsGivenUp() {
        CountDownLatch never = new CountDownLatch(1);
        List<Check> taken = none().check(Check.BUCKET, "far away", () -> {
            try {
                never.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return "";
        }).check(Check.LEDGER, "table", () -> "read").run(Duration.ofSeconds(1));

        assertEquals(List.of(Result.FAILED, Result.OK), taken.stream().map(Check::result).toList());
        assertEquals("no answer within 1 s", taken.getFirst().saw());
    }

    @Test
    void aMistakeOfOursIsNoCheck() {
        DiagnosticChecks checks = none().check("x", "y", () -> {
            throw new IllegalArgumentException("ours");
        });
        assertThrows(IllegalStateException.class, () -> checks.run(LIMIT));
    }

    /** Only an enabled key opens anything, and every other state says what to do. */
    @ParameterizedTest
    @EnumSource(SealKeys.State.class)
    void aKeyPassesWhenItIsEnabled(SealKeys.State state) {
        Check check = DiagnosticChecks.key("arn", state);
        boolean usable = state == SealKeys.State.USABLE;
        assertEquals(usable ? Result.OK : Result.FAILED, check.result());
        assertEquals(usable, check.fix().isEmpty());
    }

    @Test
    void whatNeedntBeThereIsNotLookedAtInsteadOfFailed() {
        Check failed = Check.failed("TCP", "n1", "refused", "Start it");
        assertEquals(Check.notLookedAt("TCP", "n1", "it may be away: refused"), failed.lenient("it may be away"));
        Check ok = Check.ok("TCP", "n1", "open");
        assertEquals(ok, ok.lenient("it may be away"));
    }

    @Test
    void aFailureKeepsItsKindWhenMoreIsFoundOutAboutIt() {
        Failure failure = new Failure.OutcomeUnknown("write it", "silence", "Read it.");
        Failure more = failure.with("found TCP n1: refused");
        assertTrue(more instanceof Failure.OutcomeUnknown);
        assertEquals("write it: silence: found TCP n1: refused. Read it.", more.getMessage());
    }

    @Test
    void theServingSideServesAndAWarmStandbyIsBlank() throws IOException {
        var vault = TestVault.at(Stage.AUTOMATIC);
        assertEquals(Expected.SERVING, DiagnosticChecks.expected(vault, Side.HOME, Side.HOME));
        assertEquals(Expected.SERVING, DiagnosticChecks.expected(vault, Side.DR, Side.DR));
        assertEquals(Expected.ANYTHING, DiagnosticChecks.expected(vault, Side.HOME, Side.DR));
        assertEquals(Expected.BLANK, DiagnosticChecks.expected(vault, Side.DR, Side.HOME));
        // A pilot light has no server before it is promoted.
        var pilot = Json.MAPPER.readValue(Json.MAPPER.writeValueAsString(vault).replace("WARM_STANDBY", "PILOT_LIGHT"),
                VaultSettings.class);
        assertEquals(Expected.ANYTHING, DiagnosticChecks.expected(pilot, Side.DR, Side.HOME));
    }
}
