package io.vaultdr.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;

class ConfigCheckCommandTest {
    private static final String EXAMPLES = System.getProperty("vaultdr.root") + "/infra-cdk/examples/";

    @ParameterizedTest
    @CsvSource({"backup, proven", "proven, observe", "observe, approval", "approval, automatic"})
    void aGoodOneTellsPathsCostAndTheNextStage(String example, String next) {
        Run run = Run.of("config", "check", EXAMPLES + example + ".yaml");
        assertAll(() -> assertEquals(ExitCode.OK, run.exit(), run.out()),
                () -> assertTrue(run.out().contains("), for vault-dr-payments-take-snapshot"), run.out()),
                () -> assertTrue(run.out().contains("USD a month"), run.out()),
                () -> assertTrue(run.out().contains("The next stage of payments: " + next), run.out()));
    }

    @Test
    void namesEachPathBetweenRegionsOnceForItsNetwork() {
        Run run = Run.of("config", "check", EXAMPLES + "active-active.yaml");
        assertEquals(3, run.out().lines().filter(line -> line.contains("vault.eu-north-1.example.com:8200")).count(),
                run.out());
        assertEquals(3, run.out().lines().filter(line -> line.contains("for Raft")).count(), run.out());
    }

    @Test
    void theLastStageHasNoNext() {
        Run run = Run.of("config", "check", EXAMPLES + "automatic.yaml");
        assertAll(() -> assertEquals(ExitCode.OK, run.exit(), run.out()),
                () -> assertTrue(!run.out().contains("next stage"), run.out()));
    }

    @Test
    void namesWhatANewAccountLacksAndHowToAskForIt() {
        Run run = Run.of("config", "check", EXAMPLES + "cluster.yaml");
        assertTrue(run.out()
                .contains("request-service-quota-increase --region eu-west-1 --service-code lambda"
                        + " --quota-code L-B99A9384"),
                run.out());
    }

    @Test
    void saysWhatComplianceModeMeans(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("locked.yaml"), Files.readString(Path.of(EXAMPLES + "backup.yaml"))
                + "    snapshots: { lock: { days: 30, mode: compliance } }\n");
        Run run = Run.of("config", "check", file.toString());
        assertAll(() -> assertEquals(ExitCode.OK, run.exit(), run.out()),
                () -> assertTrue(run.out().contains("Warning: vaults.payments.snapshots.lock"), run.out()));
    }

    @Test
    void aBadOneTellsAllMistakesAtOnce(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("bad.yaml"),
                "vaults:\n  payments:\n    stage: bakcup\n    home: {region: eu}\n");
        Run run = Run.of("config", "check", file.toString());
        assertAll(() -> assertEquals(ExitCode.NO, run.exit()),
                () -> assertTrue(run.out().contains("vaults.payments.stage"), run.out()),
                () -> assertTrue(run.out().contains("vaults.payments.home.region"), run.out()));
    }
}
