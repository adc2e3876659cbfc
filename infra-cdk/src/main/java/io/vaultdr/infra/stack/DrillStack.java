package io.vaultdr.infra.stack;

import io.vaultdr.infra.cluster.MadeClusters;
import io.vaultdr.infra.config.Config.Lock;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.Buckets;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.StateMachines;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.DrillFunction;
import io.vaultdr.infra.function.StackFunctions;
import io.vaultdr.infra.function.VaultDrFunction;

import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.events.Rule;
import software.amazon.awscdk.services.events.RuleTargetInput;
import software.amazon.awscdk.services.events.Schedule;
import software.amazon.awscdk.services.kms.Key;
import software.amazon.awscdk.services.kms.KeySpec;
import software.amazon.awscdk.services.kms.KeyUsage;
import software.amazon.awscdk.services.s3.BucketEncryption;
import software.amazon.awscdk.services.stepfunctions.StateMachine;

import java.util.List;
import java.util.Map;

/**
 * Drills of a vault, weekly and on request: their workflow, the key that signs their reports, and the bucket that keeps
 * the reports for a year.
 */
public final class DrillStack extends VaultStack {
    public DrillStack(Synthesis synthesis, Vault vault) {
        super(synthesis, vault, "drill", vault.drillRegion(), "Drills of " + vault.id());
        PagingTopic pages = importPages();
        StackFunctions functions = new StackFunctions(this, pages, "drill",
                vault.bootsDrills()
                        ? new Object[] {VaultSettingsMaker.drill(vault), VaultSettingsMaker.drillCluster(vault)}
                        : new Object[] {VaultSettingsMaker.drill(vault)});
        Key.Builder.create(this, "Key")
                .description("Signs the reports of " + vault.id() + "'s drills")
                .keySpec(KeySpec.ECC_NIST_P256)
                .keyUsage(KeyUsage.SIGN_VERIFY)
                .removalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE)
                .build()
                .addAlias(names.drillKeyAlias())
                .applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
        Buckets.build(Buckets.builder(this, "Reports", names.drills(region))
                .encryption(BucketEncryption.S3_MANAGED)
                .objectLockEnabled(true)
                .objectLockDefaultRetention(Buckets.retention(new Lock(365, Lock.Mode.GOVERNANCE))));
        VaultDrFunction drill = functions.deploy(this, new DrillFunction(vault));
        var cluster = MadeClusters.ofDrills(this, vault, functions, pages);
        StateMachine machine = new DrillMachine(this, "Machine", names, region, drill, cluster.map(it -> it.function()))
                .machine();
        cluster.ifPresent(it -> it.tearDownAfter(machine));
        Rule.Builder.create(this, "Weekly")
                .ruleName(names.of("drill-weekly"))
                .description("Drills " + vault.id() + " once a week")
                // On Tuesdays: EventBridge counts from Sunday.
                .schedule(Schedule.expression("cron(47 9 ? * 3 *)"))
                .targets(List.of(StateMachines
                        .target(this, machine, names.of("drill-weekly-" + region),
                                names.arn("states", region, "stateMachine:" + names.of("drill")))
                        .input(RuleTargetInput.fromObject(Map.of("requestedBy", "schedule")))
                        .build()))
                .build();
        pages.alarm(this, "Unreported", new AlarmRule(names.of("drill-unreported"), "drill-failed",
                "A drill of " + vault.id() + " ended without a report.", () -> machine.metricFailed(Metrics.sum(5))));
    }
}
