package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.CdkDurations;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.StateMachines;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.model.Runbook;
import io.vaultdr.model.Side;

import software.amazon.awscdk.services.events.EventPattern;
import software.amazon.awscdk.services.events.Rule;
import software.amazon.awscdk.services.stepfunctions.Choice;
import software.amazon.awscdk.services.stepfunctions.Condition;
import software.amazon.awscdk.services.stepfunctions.Fail;
import software.amazon.awscdk.services.stepfunctions.IChainable;
import software.amazon.awscdk.services.stepfunctions.JsonPath;
import software.amazon.awscdk.services.stepfunctions.Pass;
import software.amazon.awscdk.services.stepfunctions.RetryProps;
import software.amazon.awscdk.services.stepfunctions.StateMachine;
import software.amazon.awscdk.services.stepfunctions.Succeed;
import software.amazon.awscdk.services.stepfunctions.Timeout;
import software.amazon.awscdk.services.stepfunctions.Wait;
import software.amazon.awscdk.services.stepfunctions.WaitTime;
import software.amazon.awscdk.services.stepfunctions.tasks.CallAwsService;
import software.constructs.Construct;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Brings a new image to the nodes of a group, one after the other, as a state machine:
 *
 * <pre>
 * Soak ▶ AskLedger ▶ Quiet? ─ an incident is open ─▶ WaitForQuiet ▶ AskLedger
 *                       └──── no ▶ Refresh ▶ Look ▶ Done? ─ not yet ─▶ WaitForNodes ▶ Look
 *                                                     ├──── Successful ▶ Refreshed
 *                                                     └──── else ▶ Stopped
 * </pre>
 *
 * A new node starts before an old one ends, and a lifecycle hook waits until it votes. If it doesn't vote, or an alarm
 * says that the cluster is unwell, the refresh stops and pages. So a bad image costs one additional node at most.
 *
 * <p>
 * The DR side begins at once and home an hour later: so a bad image shows first where no clients are. Home's machine
 * can't ask the ledger, which is in the DR region. There the alarms stop the refresh during an incident, since a home
 * that doesn't serve has no leader.
 *
 * @see <a href="https://docs.aws.amazon.com/autoscaling/ec2/userguide/instance-refresh-overview.html">How an instance
 * refresh works</a>
 */
final class NodeRefresh extends Construct {
    /** How long the DR side is ahead of home. */
    private static final Duration SOAK = Duration.ofHours(1);

    private final Names names;
    private final String region;
    private final String group;

    /**
     * Makes the machine, the rule that starts it, and its alarm.
     *
     * @param nodes how many nodes a complete group has
     * @param asksLedger whether the vault's ledger is in this region
     * @param unwell the names of alarms that stop a refresh; ten at the most
     */
    NodeRefresh(Construct scope, String id, Names names, Side side, String region, int nodes, Duration delay,
            boolean asksLedger, List<String> unwell, PagingTopic pages) {
        super(scope, id);
        this.names = names;
        this.region = region;
        this.group = names.group(side);
        String name = names.of("refresh-" + side);
        CallAwsService refresh = refresh(nodes, unwell);
        refresh.next(look());
        IChainable begin = asksLedger ? askLedger(refresh) : refresh;
        String what = "Brings a new image to the nodes of " + group;
        StateMachine machine = StateMachines.create(this, region, name, what, permissions(asksLedger),
                Duration.ofHours(24), delay.isZero() ? begin : soak(delay, begin));
        Rule.Builder.create(this, "NewImage")
                .ruleName(name)
                .description(what)
                .eventPattern(EventPattern.builder()
                        .source(List.of("aws.ssm"))
                        .detailType(List.of("Parameter Store Change"))
                        // Nodes that start from the first image have it already, so its creation doesn't count.
                        .detail(new TreeMap<>(Map.of("name", List.of(names.image()), "operation", List.of("Update"))))
                        .build())
                .targets(
                        List.of(StateMachines
                                .target(this, machine, names.of("start-refresh-" + side + "-" + region),
                                        names.arn("states", region, "stateMachine:" + name))
                                .build()))
                .build();
        pages.alarm(this, "Unfinished",
                new AlarmRule(names.of(side + "-image-refresh-failed"), "image-refresh-failed",
                        group + ": A new image doesn't get to all nodes; the ones that have the old one go on.",
                        // A sum with missing data would be missing itself.
                        () -> Metrics.math("FILL(failed, 0) + FILL(late, 0)", "refreshes stopped", Map.of("failed",
                                machine.metricFailed(Metrics.sum(1)), "late", machine.metricTimedOut(Metrics.sum(1))),
                                1)));
    }

    private List<Permission> permissions(boolean asksLedger) {
        List<Permission> all = new ArrayList<>();
        all.add(Permissions.group(names, region, group, "autoscaling:StartInstanceRefresh"));
        // A refresh reads the alarms that stop it with the permissions of its caller.
        all.add(Permissions.unscoped("autoscaling:DescribeInstanceRefreshes", "cloudwatch:DescribeAlarms"));
        if (asksLedger) {
            all.add(Permissions.readLedger(names, region));
        }
        return all;
    }

    /** How long a side waits with a new image. The regions of an active-active cluster take turns, home last. */
    static Duration delay(Vault vault, Side side) {
        return SOAK.multipliedBy(
                (vault.activeActive().isPresent() ? Side.ACTIVE_ACTIVE : Side.WITH_STANDBY).reversed().indexOf(side));
    }

    private IChainable soak(Duration delay, IChainable next) {
        return Wait.Builder.create(this, "Soak")
                .comment("Another region goes first. Stop this execution if this one is not to follow")
                .time(WaitTime.duration(CdkDurations.of(delay)))
                .build()
                .next(next);
    }

    private IChainable askLedger(IChainable refresh) {
        CallAwsService ask = call("AskLedger", "dynamodb", "getItem")
                .parameters(new TreeMap<>(Map.of("TableName", names.table(), "ConsistentRead", true, "Key",
                        new TreeMap<>(Map.of("pk", Map.of("S", "state"), "sk", Map.of("N", "0"))))))
                .resultPath("$.ledger")
                .build();
        Pass read = Pass.Builder.create(this, "ReadState")
                .parameters(Map.of("state", JsonPath.stringToJson(JsonPath.stringAt("$.ledger.Item.body.S"))))
                .resultPath("$.vault")
                .build();
        Wait wait = StateMachines.pause(this, "WaitForQuiet", Duration.ofMinutes(15));
        wait.next(ask);
        read.next(new Choice(this, "Quiet").when(Condition.stringEquals("$.vault.state.phase.kind", "Settled"), refresh)
                .otherwise(wait));
        ask.next(Choice.Builder.create(this, "Written")
                .comment("A vault without an entry has never had an incident")
                .build()
                .when(Condition.isPresent("$.ledger.Item"), read)
                .otherwise(refresh));
        return ask;
    }

    private CallAwsService refresh(int nodes, List<String> unwell) {
        Map<String, Object> preferences = new TreeMap<>(Map.of("AlarmSpecification", Map.of("Alarms", unwell),
                "InstanceWarmup", 60, "MaxHealthyPercentage", ServerGroup.oneMore(nodes), "MinHealthyPercentage", 100,
                "ScaleInProtectedInstances", "Wait", "SkipMatching", false, "StandbyInstances", "Wait"));
        CallAwsService refresh = call("Refresh", "autoscaling", "startInstanceRefresh")
                .parameters(new TreeMap<>(
                        Map.of("AutoScalingGroupName", group, "Strategy", "Rolling", "Preferences", preferences)))
                .resultPath("$.refresh")
                .build();
        // After any other error a refresh may have begun, so a person has to look.
        refresh.addRetry(RetryProps.builder()
                .errors(List.of("AutoScaling.InstanceRefreshInProgressException"))
                .interval(CdkDurations.of(Duration.ofMinutes(10)))
                .backoffRate(1)
                .maxAttempts(72)
                .build());
        return refresh;
    }

    private IChainable look() {
        CallAwsService look = call("Look", "autoscaling", "describeInstanceRefreshes")
                .parameters(new TreeMap<>(Map.of("AutoScalingGroupName", group, "InstanceRefreshIds",
                        JsonPath.array(JsonPath.stringAt("$.refresh.InstanceRefreshId")))))
                .resultSelector(Map.of("status", JsonPath.stringAt("$.InstanceRefreshes[0].Status")))
                .resultPath("$.nodes")
                .build();
        look.addRetry(RetryProps.builder()
                .errors(List.of("States.Timeout", "States.TaskFailed"))
                .interval(CdkDurations.of(Duration.ofSeconds(10)))
                .backoffRate(2)
                .maxDelay(CdkDurations.of(Duration.ofMinutes(5)))
                .maxAttempts(6)
                .build());
        Wait wait = StateMachines.pause(this, "WaitForNodes", Duration.ofMinutes(1));
        wait.next(look);
        look.next(new Choice(this, "Done").when(status("Successful"), new Succeed(this, "Refreshed"))
                .when(Condition.or(status("Pending"), status("InProgress"), status("Baking")), wait)
                .otherwise(Fail.Builder.create(this, "Stopped")
                        .error("RefreshStopped")
                        .cause("aws autoscaling describe-instance-refreshes says why; runbook: "
                                + Runbook.of("image-refresh-failed"))
                        .build()));
        return look;
    }

    private static Condition status(String status) {
        return Condition.stringEquals("$.nodes.status", status);
    }

    private CallAwsService.Builder call(String name, String service, String action) {
        return CallAwsService.Builder.create(this, name)
                .stateName(name)
                .service(service)
                .action(action)
                // The machine's own policy says what it may do.
                .iamResources(List.of("*"))
                .taskTimeout(Timeout.duration(CdkDurations.of(Duration.ofMinutes(1))));
    }
}
