package io.vaultdr.infra.stack;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.CdkDurations;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.ServerDocument;
import io.vaultdr.infra.construct.StateMachines;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.infra.function.StackFunctions;
import io.vaultdr.infra.function.VaultDrFunction;
import io.vaultdr.model.Slots;

import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.dynamodb.Attribute;
import software.amazon.awscdk.services.dynamodb.AttributeType;
import software.amazon.awscdk.services.dynamodb.BillingMode;
import software.amazon.awscdk.services.dynamodb.PointInTimeRecoverySpecification;
import software.amazon.awscdk.services.dynamodb.Table;
import software.amazon.awscdk.services.dynamodb.TableEncryption;
import software.amazon.awscdk.services.events.Rule;
import software.amazon.awscdk.services.events.RuleTargetInput;
import software.amazon.awscdk.services.events.Schedule;
import software.amazon.awscdk.services.stepfunctions.StateMachine;
import software.constructs.IConstruct;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Everything that decides on a failover and carries it out. It is in the DR region and needs nothing of home. The topic
 * that pages is in the Backup stack of the same region.
 */
public final class FailoverStack extends VaultStack {
    private final PagingTopic pages = importPages();

    public FailoverStack(Synthesis synthesis, Vault vault) {
        super(synthesis, vault, "failover", vault.drCluster().region(),
                "Failover of " + vault.id() + ": evidence, ledger, workflow");
        ledger();
        String unit = vault.service().unit();
        String dataDirectory = vault.service().dataDirectory();
        ServerDocument.configuration(this, names.of("configuration"), unit);
        ServerDocument.withoutAudit(this, names.of("without-audit"), unit, dataDirectory);
        ServerDocument.restart(this, names.of("restart"), unit, dataDirectory);
        ServerDocument.wipe(this, names.of("wipe"), unit, dataDirectory);
        vault.vantages().forEach(this::unreached);
        StackFunctions functions = new StackFunctions(this, pages, "failover");
        Functions.ofFailover(vault).forEach(function -> functions.deploy(this, function));
        Map<String, VaultDrFunction> steps = new TreeMap<>();
        Functions.steps(vault).forEach(step -> steps.put(step.id(), functions.deploy(this, step)));
        machine(steps);
    }

    private void ledger() {
        Table.Builder.create(this, "Ledger")
                .tableName(names.table())
                .partitionKey(Attribute.builder().name("pk").type(AttributeType.STRING).build())
                .sortKey(Attribute.builder().name("sk").type(AttributeType.NUMBER).build())
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .timeToLiveAttribute("expires")
                .encryption(TableEncryption.AWS_MANAGED)
                .pointInTimeRecoverySpecification(
                        PointInTimeRecoverySpecification.builder().pointInTimeRecoveryEnabled(true).build())
                .removalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE)
                .build();
    }

    /** Makes the alarm of one region that probes. It pages nobody, but starts an evaluation. */
    private void unreached(String vantage) {
        new AlarmRule(names.unreachedAlarm(vantage), "unreached",
                "No slot of the window reached " + vault.id() + " from " + vantage + ".",
                () -> Metrics
                        .builder("VaultDr", "ServingReached", Map.of("Vault", vault.id().value(), "Vantage", vantage),
                                "Maximum", 1)
                        .period(CdkDurations.of(Slots.DEFAULT_LENGTH))
                        .build())
                .below(1)
                .periods(Slots.WINDOW)
                .withoutData(Duration.ZERO)
                .create(this, "Unreached-" + vantage);
    }

    private void machine(Map<String, VaultDrFunction> steps) {
        IConstruct[] others = getNode().getChildren().toArray(IConstruct[]::new);
        FailoverMachine failover = new FailoverMachine(this, "Failover", names, region, steps,
                vault.timings().approvalTimeout());
        StateMachine machine = failover.machine();
        // It changes last: if a deployment is rolled back, its new versions go, and no execution may use them yet.
        machine.getNode().addDependency(others);
        pages.alarm(failover, "ExecutionsFailed",
                AlarmRule.of(names, "failover-failed",
                        "A failover of " + vault.id() + ", or its daily dry run, failed: the incident says where.",
                        () -> machine.metricFailed(Metrics.sum(1))));
        pages.alarm(failover, "ExecutionsTimedOut",
                AlarmRule.of(names, "failover-timed-out", "A failover of " + vault.id() + " took longer than it may.",
                        () -> machine.metricTimedOut(Metrics.sum(1))));
        // Functions in a VPC lose their network interfaces after 14 days without a run.
        Rule.Builder.create(this, "DryRun")
                .ruleName(names.of("dry-run"))
                .description("Runs every step of the failover once a day, but for its last call")
                .schedule(Schedule.expression("cron(17 9 * * ? *)"))
                .targets(List.of(StateMachines
                        .target(this, machine, names.of("dry-run-" + region), names.stateMachineArn(region))
                        .input(RuleTargetInput.fromObject(
                                new TreeMap<>(Map.of("vault", vault.id().value(), "epoch", 0, "dryRun", true))))
                        .build()))
                .build();
        pages.alarm(failover, "DryRunSilence",
                AlarmRule.silence(names.of("dry-run-silent"), "dry-run-silent",
                        "No failover of " + vault.id() + " succeeded for a day, not even a dry run. After two weeks"
                                + " without a run its functions go inactive.",
                        machine::metricSucceeded, Duration.ofDays(1)));
    }
}
