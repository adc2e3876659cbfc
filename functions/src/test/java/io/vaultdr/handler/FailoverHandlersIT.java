package io.vaultdr.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.AwsClients;
import io.vaultdr.aws.SnsPager;
import io.vaultdr.failover.Assessment;
import io.vaultdr.failover.DynamoDbTables;
import io.vaultdr.failover.Observation;
import io.vaultdr.failover.Pager;
import io.vaultdr.failover.Readiness;
import io.vaultdr.failover.TestVault;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.testing.LambdaEvents;
import io.vaultdr.testing.Moto;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.Mockito;

import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.ssm.model.ParameterType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The two functions of detection, on real events, against moto. */
class FailoverHandlersIT {
    @TempDir
    private Path directory;

    private Moto moto;
    private AwsClients clients;
    private VaultSettings vault;

    @BeforeEach
    void start() {
        moto = Moto.start();
        clients = moto.clients();
        vault = TestVault.at(Stage.AUTOMATIC);
        DynamoDbTables.create(clients.dynamoDb(TestVault.DR), "vault-dr-payments-ledger");
        clients.sns(TestVault.DR).createTopic(r -> r.name("vault-dr-payments-pages"));
    }

    @AfterEach
    void stop() {
        moto.close();
    }

    private Adapters adapters() {
        return new Adapters(TestVault.DR, vault, clients);
    }

    private LambdaFunction<?> probe() throws IOException {
        Path payments = Files.createDirectories(directory.resolve("payments"));
        Json.MAPPER.writeValue(payments.resolve(Settings.file(VaultSettings.class)).toFile(), vault);
        return ProbeHandler.function(new Settings(TestVault.DR, directory), clients);
    }

    private static Context context(int remainingMillis) {
        Context context = Mockito.mock(Context.class);
        Mockito.when(context.getRemainingTimeInMillis()).thenReturn(remainingMillis);
        Mockito.when(context.getAwsRequestId()).thenReturn("request-1");
        Mockito.when(context.getFunctionName()).thenReturn("vault-dr-probe");
        Mockito.when(context.getFunctionVersion()).thenReturn("1");
        Mockito.when(context.getInvokedFunctionArn())
                .thenReturn("arn:aws:lambda:eu-central-1:123456789012:function:vault-dr-probe");
        Mockito.when(context.getMemoryLimitInMB()).thenReturn(512);
        return context;
    }

    @Test
    void evaluationAnswersAlarmAndMinuteAlikeAndStoresWhatItFound() throws IOException {
        LambdaFunction<?> function = EvaluateFailoverHandler.function(adapters());
        for (String name : List.of("evaluate-failover-alarm", "evaluate-failover")) {
            assertEquals("UNCLEAR, HOLD: UNCLEAR", function.answer(LambdaEvents.example(name), context(30_000)));
        }
        Assessment stored = adapters().ledger().assessment().orElseThrow();
        assertEquals("UNCLEAR", stored.diagnosis());
        assertEquals(2, stored.version(), "nobody is paged while vantages are still deployed");
    }

    /** What every Backup stack writes, and moto dates. */
    @Test
    void theStageThatWasDeployedLastIsRememberedWhenHomesRegionIsGone() throws Exception {
        LambdaFunction<?> function = EvaluateFailoverHandler.function(adapters());
        deploy(TestVault.DR, "automatic");
        function.answer(LambdaEvents.example("evaluate-failover"), context(30_000));
        assertEquals(Stage.AUTOMATIC, adapters().ledger().state().stage(Stage.AUTOMATIC));

        // Parameters are dated in milliseconds.
        Thread.sleep(5);
        deploy(TestVault.HOME, "proven");
        function.answer(LambdaEvents.example("evaluate-failover"), context(30_000));
        assertTrue(adapters().ledger().state().steppedDown());

        clients.ssm(TestVault.HOME).deleteParameter(r -> r.name("/vault-dr/payments/stage"));
        deploy(TestVault.DR, "no such stage");
        function.answer(LambdaEvents.example("evaluate-failover"), context(30_000));
        assertTrue(adapters().ledger().state().steppedDown());
    }

    private void deploy(String region, String stage) {
        clients.ssm(region)
                .putParameter(r -> r.name("/vault-dr/payments/stage")
                        .type(ParameterType.STRING)
                        .value(stage)
                        .overwrite(true));
    }

    @Test
    void theTopicIsReachedWithoutAPage() {
        var sns = clients.sns(TestVault.DR);
        Pager pager = new SnsPager(sns, vault.topicArn());

        // moto confirms no subscription, so it never counts one.
        assertEquals(0, pager.receivers());
        assertThrows(Failure.Terminal.class, () -> new SnsPager(sns, vault.topicArn() + "-gone").receivers());
    }

    @Test
    void probeWritesEvidenceMetricAndReadiness() throws IOException {
        probe().answer(LambdaEvents.example("probe"), context(22_000));

        List<Observation> seen = adapters().evidence()
                .between(0, Long.MAX_VALUE / 1000)
                .getOrDefault(TestVault.DR, List.of());
        assertTrue(!seen.isEmpty());
        seen.forEach(o -> assertEquals(Observation.Evidence.SILENT, o.evidence()));
        List<Metric> metrics = clients.cloudWatch(TestVault.DR).listMetrics(r -> r.namespace("VaultDr")).metrics();
        assertEquals("ServingReached", metrics.getFirst().metricName());
        Readiness readiness = adapters().evidence().readiness().getFirst();
        assertTrue(readiness.missing().size() >= 3, readiness::toString);
        assertTrue(readiness.newest().isEmpty());
    }

    /** A doctor's question to a vantage: one vault is looked at, and no evidence is written. */
    @Test
    void theProbeReportsWhatItSeesOfOneVault() throws IOException {
        LambdaFunction<?> function = probe();
        String checks = String.valueOf(function.answer(asked("payments"), context(22_000)));

        assertTrue(checks.contains("vault-dr-payments-ledger"), checks);
        assertTrue(checks.contains("home serves, epoch 0"), checks);
        assertTrue(checks.contains("TCP"), checks);
        assertTrue(adapters().evidence().between(0, Long.MAX_VALUE / 1000).values().stream().allMatch(List::isEmpty),
                "a report writes no evidence");
        assertThrows(Failure.Terminal.class, () -> function.answer(asked("other"), context(22_000)));
    }

    private static ScheduledEvent asked(String vault) {
        return LambdaEvents.asking(Map.of("dryRun", true, "report", true, "vault", vault));
    }
}
