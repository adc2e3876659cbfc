package io.vaultdr.infra.stack;

import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.StateMachines;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.infra.function.VaultDrFunction;
import io.vaultdr.runtime.Event;

import software.amazon.awscdk.services.lambda.IFunction;
import software.amazon.awscdk.services.stepfunctions.CatchProps;
import software.amazon.awscdk.services.stepfunctions.Choice;
import software.amazon.awscdk.services.stepfunctions.Condition;
import software.amazon.awscdk.services.stepfunctions.Fail;
import software.amazon.awscdk.services.stepfunctions.IChainable;
import software.amazon.awscdk.services.stepfunctions.IntegrationPattern;
import software.amazon.awscdk.services.stepfunctions.JsonPath;
import software.amazon.awscdk.services.stepfunctions.Parallel;
import software.amazon.awscdk.services.stepfunctions.Pass;
import software.amazon.awscdk.services.stepfunctions.StateMachine;
import software.amazon.awscdk.services.stepfunctions.Succeed;
import software.amazon.awscdk.services.stepfunctions.TaskInput;
import software.amazon.awscdk.services.stepfunctions.tasks.LambdaInvoke;
import software.constructs.Construct;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The workflow of a failover, as a state machine:
 *
 * <pre>
 * Judge ▶ Decide ─ PROCEED ───▶ FenceAndPromote ▶ Promoted ─ DONE ▶ ServeAndGrow ▶ CloseIncident
 *   ▲       ├──── ASK ───▶ AskApproval ▶ Judge      └───── ASK ▶ AskApproval
 *   └───────┼──── WAIT ──▶ WaitThreeSlots
 *           └──── else ──▶ CloseIncident
 * </pre>
 *
 * Fence and Promote run side by side. Promote prepares the node, and restores once the ledger says that Fence has
 * succeeded. If Fence fails, both end: nothing may be restored then. If Promote fails, the machine still waits for
 * Fence, so that the incident is closed with home's state known.
 *
 * <p>
 * Every failure leads to {@code CloseIncident}, which reads the ledger and reports. The input is the vault and the
 * epoch; everything else is in the ledger.
 */
final class FailoverMachine extends Construct {
    private final Map<String, VaultDrFunction> steps;
    private final StateMachine machine;

    /**
     * Makes the machine.
     *
     * @param steps state name → its function
     * @param approvalTimeout how long people may take to answer
     */
    FailoverMachine(Construct scope, String id, Names names, String region, Map<String, VaultDrFunction> steps,
            Duration approvalTimeout) {
        super(scope, id);
        this.steps = steps;
        LambdaInvoke close = task("CloseIncident", Duration.ofMinutes(2));
        close.next(
                new Choice(this, "Closed")
                        .when(Condition.stringEquals("$.closeIncident.Payload.outcome", "FAILED"),
                                Fail.Builder.create(this, "Failed")
                                        .error("FailoverFailed")
                                        .cause("The incident in the ledger says which step failed,"
                                                + " what was done until then and how to go on")
                                        .build())
                        .otherwise(new Succeed(this, "Done")));
        LambdaInvoke judge = task("Judge", Duration.ofMinutes(2));
        judge.addCatch(close, StateMachines.anyFailure());
        LambdaInvoke ask = askApproval(approvalTimeout, judge, close);
        Parallel fenceAndPromote = parallel("FenceAndPromote", close, task("Fence", Duration.ofMinutes(5)),
                branch("Promote"));
        Parallel serveAndGrow = parallel("ServeAndGrow", close, branch("Verify", "RedirectTraffic"), branch("Grow"));
        serveAndGrow.next(close);
        judge.next(new Choice(this, "Decide").when(decided("judge", "PROCEED"), fenceAndPromote)
                .when(decided("judge", "ASK"), ask)
                .when(decided("judge", "WAIT"),
                        StateMachines.pause(this, "WaitThreeSlots", Duration.ofSeconds(30)).next(judge))
                .otherwise(close));
        String promoted = "fenceAndPromote[1].promote";
        fenceAndPromote.next(new Choice(this, "Promoted").when(Condition.isNotPresent("$." + promoted), close)
                .when(decided(promoted, "DONE"), serveAndGrow)
                .when(decided(promoted, "ASK"), ask)
                .otherwise(close));
        machine = StateMachines.create(this, region, names.stateMachine(),
                "Changes the serving side of " + names.vault(),
                StateMachines.invoke(names, region, Functions.STEPS.stream().sorted()),
                approvalTimeout.multipliedBy(2).plus(Duration.ofHours(4)), judge);
    }

    StateMachine machine() {
        return machine;
    }

    /** Runs branches side by side. An error that none of them catches closes the incident. */
    private Parallel parallel(String name, IChainable close, IChainable... branches) {
        Parallel parallel = Parallel.Builder.create(this, name).resultPath("$." + camel(name)).build();
        parallel.branch(branches);
        parallel.addCatch(close, StateMachines.anyFailure());
        return parallel;
    }

    /** Runs steps one after the other. A step that fails ends only this branch, which then says which step it was. */
    private IChainable branch(String... names) {
        List<LambdaInvoke> tasks = new ArrayList<>();
        for (String name : names) {
            Pass failed = Pass.Builder.create(this, name + "Failed")
                    .parameters(new TreeMap<>(Map.of("failed", name, "error", JsonPath.objectAt("$.failure"))))
                    .build();
            LambdaInvoke task = task(name, Duration.ofMinutes(16));
            task.addCatch(failed, StateMachines.anyFailure());
            if (!tasks.isEmpty()) {
                tasks.getLast().next(task);
            }
            tasks.add(task);
        }
        return tasks.getFirst();
    }

    private LambdaInvoke task(String name, Duration timeout) {
        return StateMachines.invoke(LambdaInvoke.Builder.create(this, name)
                .payload(TaskInput.fromObject(Event.ofMachine(JsonPath.getEntirePayload())))
                .resultSelector(Map.of("Payload", JsonPath.objectAt("$.Payload")))
                .resultPath("$." + camel(name)), name, function(name), timeout);
    }

    private LambdaInvoke askApproval(Duration timeout, LambdaInvoke judge, IChainable close) {
        String name = "AskApproval";
        LambdaInvoke ask = StateMachines.invoke(LambdaInvoke.Builder.create(this, name)
                .integrationPattern(IntegrationPattern.WAIT_FOR_TASK_TOKEN)
                .payload(TaskInput.fromObject(Event.ofMachine(new TreeMap<>(
                        Map.of("input", JsonPath.getEntirePayload(), "taskToken", JsonPath.getTaskToken())))))
                .resultPath(JsonPath.DISCARD), name, function(name), timeout);
        // Nobody answered: Judge finds the question still open, and closes it.
        ask.addCatch(judge,
                CatchProps.builder().errors(List.of("States.Timeout")).resultPath(JsonPath.DISCARD).build());
        ask.addCatch(close, StateMachines.anyFailure());
        ask.next(judge);
        return ask;
    }

    private IFunction function(String name) {
        return Objects.requireNonNull(steps.get(name), name).version();
    }

    private static Condition decided(String step, String decision) {
        return Condition.stringEquals("$." + step + ".Payload.decision", decision);
    }

    /** {@code RedirectTraffic} as {@code redirectTraffic}. */
    private static String camel(String name) {
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }
}
