package io.vaultdr.handler;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;

import io.vaultdr.drill.DrillInput;
import io.vaultdr.healing.Recover;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.VaultId;
import io.vaultdr.proof.ProofRequest;
import io.vaultdr.recovery.SecretRecovery;
import io.vaultdr.retention.RetentionRequest;
import io.vaultdr.runtime.Event;
import io.vaultdr.testing.LambdaEvents;
import io.vaultdr.workflow.ControlInput;
import io.vaultdr.workflow.StepInput;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What {@code events/} shows, and what documentation tells people to send, is what functions read. */
class EventsTest {
    private static final VaultId VAULT = new VaultId("payments");

    /** Of functions that are asked for more than a dry run. */
    private static final Map<String, Class<?>> DETAILS = Map.of("control", ControlInput.class, "heal-control",
            ControlInput.class, "recover", Recover.Request.class, "drill", DrillInput.class, "drill-cluster",
            DrillInput.class, "prove-snapshot", ProofRequest.Detail.class, "restore-secret",
            SecretRecovery.Request.class, "retention", RetentionRequest.class, "retire-peer",
            RetirePeerHandler.Input.class);

    private static final Pattern PRINTED = Pattern.compile(
            "--function-name \\S*?(?:VAULT-)?([a-z-]+|FUNCTION):\\w+ (?:(?!```).)*?--payload '(\\{.*?\\})' /dev",
            Pattern.DOTALL);

    private static void read(String function, ScheduledEvent event) {
        Event asked = Event.of(event);
        if (asked.dryRun()) {
            assertTrue(Set.of("dryRun", "report").containsAll(asked.detail().keySet()), asked::toString);
        } else {
            asked.detail(DETAILS.getOrDefault(function, Event.Nothing.class));
        }
    }

    static Stream<String> examples() throws IOException {
        try (Stream<Path> files = Files.list(LambdaEvents.root().resolve("events"))) {
            return files.map(it -> it.getFileName().toString().replace(".json", "")).toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void everyExampleIsRead(String name) {
        read(name.replaceFirst("-(alarm|launch)$", ""), LambdaEvents.example(name));
    }

    @ParameterizedTest
    @ValueSource(
        strings = {"judge", "ask-approval", "fence", "promote", "verify", "redirect-traffic", "grow", "close-incident"})
    void everyStepReadsItsExample(String step) {
        StepInput input = StepInput.of(Event.of(LambdaEvents.example(step)), VAULT);

        assertEquals(new Epoch(1), input.epoch());
        assertEquals(step.equals("ask-approval"), input.taskToken().isPresent());
        assertEquals(step.equals("close-incident"), input.failure().isPresent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"vault\":\"orders\",\"epoch\":1}", "{\"vault\":\"payments\",\"epoch\":0}"})
    void aStepSaysWhatIsWrongWithItsInput(String detail) {
        Event event = Event.of(LambdaEvents.read("{\"source\":\"aws.states\",\"detail\":" + detail + "}"));

        Failure failure = assertThrows(Failure.Terminal.class, () -> StepInput.of(event, VAULT));

        assertTrue(failure.next().contains("{\"vault\":\"payments\",\"epoch\":1}"), failure::next);
    }

    @Test
    void aStepIsNotRunInEarnestByAMisspeltDryRun() {
        Event event = Event.of(LambdaEvents.asking(Map.of("vault", "payments", "epoch", 1, "dryrun", true)));

        Failure failure = assertThrows(Failure.Terminal.class, () -> StepInput.of(event, VAULT));

        assertTrue(failure.seen().contains("'dryrun'"), failure::seen);
    }

    /** A report goes the step's way, which must be a dry one. */
    @Test
    void aReportOfAStepIsADryRun() {
        Map<String, ?> asked = Map.of("report", true, "vault", "payments", "epoch", 1);

        assertTrue(StepInput.of(Event.of(LambdaEvents.asking(asked)), VAULT).dryRun());
    }

    /** In doubt nothing runs in earnest. */
    @ParameterizedTest
    @ValueSource(strings = {"{\"dryRun\":true}", "{\"dryRun\":\"yes\"}", "{\"report\":true}", "{\"dryRun\":null}"})
    void aDryRunIsOneHoweverItIsSaid(String detail) {
        assertTrue(Event.of(LambdaEvents.read("{\"source\":\"vault-dr\",\"detail\":" + detail + "}")).dryRun());
    }

    @Test
    void everyCommandThatIsPrintedSendsWhatItsFunctionReads() throws IOException {
        List<String> found = new ArrayList<>();
        for (String place : List.of("README.md", "docs", "cli/src/main/java")) {
            try (Stream<Path> files = Files.walk(LambdaEvents.root().resolve(place))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String text = Files.readString(file).replaceAll("\"\\s*\\+ \"", "").replace("\\\"", "\"");
                    for (Matcher it = PRINTED.matcher(text); it.find();) {
                        String payload = it.group(2).replaceAll("'\"\\$\\(date [^)]*\\)\"'", "2026-03-01T03:00:00Z");
                        String function = it.group(1);
                        assertDoesNotThrow(() -> read(function, LambdaEvents.read(payload)), file + ": " + payload);
                        found.add(function);
                    }
                }
            }
        }
        assertTrue(found.size() > 10 && found.containsAll(Set.of("control", "retention", "take-snapshot")),
                found::toString);
    }
}
