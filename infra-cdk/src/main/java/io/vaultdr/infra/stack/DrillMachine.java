package io.vaultdr.infra.stack;

import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.StateMachines;
import io.vaultdr.infra.function.VaultDrFunction;
import io.vaultdr.runtime.Event;

import software.amazon.awscdk.services.stepfunctions.Choice;
import software.amazon.awscdk.services.stepfunctions.Condition;
import software.amazon.awscdk.services.stepfunctions.IChainable;
import software.amazon.awscdk.services.stepfunctions.JsonPath;
import software.amazon.awscdk.services.stepfunctions.StateMachine;
import software.amazon.awscdk.services.stepfunctions.Succeed;
import software.amazon.awscdk.services.stepfunctions.TaskInput;
import software.amazon.awscdk.services.stepfunctions.tasks.LambdaInvoke;
import software.constructs.Construct;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The workflow of a drill, as a state machine whose tasks are phases of one function:
 *
 * <pre>
 * Begin ▶ Over? ─ yes ───────────────▶ Close ▶ Ended
 *           └──── no ─▶ Wait ▶ Look ▶ Over?
 * </pre>
 *
 * Where the drill boots a cluster, the vault's real promotion follows once the rest has succeeded:
 *
 * <pre>
 * Over? ─ yes ▶ Boots? ─ yes ▶ Boot ▶ Promote ▶ Verify ▶ Grow ▶ TearDown ▶ Close
 *                      └ no ──────────────────────────────────────────────▶ Close
 * </pre>
 *
 * Every failure leads to {@code Close}, which reports it, and through {@code TearDown} if instances may be running. An
 * execution that fails itself has no report.
 */
final class DrillMachine extends Construct {
    private static final Duration QUICK = Duration.ofMinutes(2);

    private final StateMachine machine;

    /**
     * Makes the machine.
     *
     * @param cluster the function that boots a cluster; empty: the drill boots none
     */
    DrillMachine(Construct scope, String id, Names names, String region, VaultDrFunction drill,
            Optional<VaultDrFunction> cluster) {
        super(scope, id);
        LambdaInvoke begin = phase("Begin", drill, QUICK);
        LambdaInvoke look = phase("Look", drill, QUICK);
        LambdaInvoke close = phase("Close", drill, QUICK);
        begin.addCatch(close, StateMachines.anyFailure());
        look.addCatch(close, StateMachines.anyFailure());
        close.next(new Succeed(this, "Ended"));
        Choice over = new Choice(this, "Over")
                .when(Condition.booleanEquals("$.over", true), cluster.map(it -> boots(it, close)).orElse(close))
                .otherwise(StateMachines.pause(this, "Wait", Duration.ofSeconds(10)).next(look));
        begin.next(over);
        look.next(over);
        machine = StateMachines.create(this, region, names.of("drill"), "Drills " + names.vault(),
                StateMachines.invoke(names, region,
                        cluster.isPresent() ? Stream.of("drill", "drill-cluster") : Stream.of("drill")),
                Duration.ofHours(cluster.isPresent() ? 5 : 3), begin);
    }

    StateMachine machine() {
        return machine;
    }

    /** The phases of the cluster. The last one runs whether or not the others succeed. */
    private IChainable boots(VaultDrFunction cluster, LambdaInvoke close) {
        Duration whole = Duration.ofMinutes(15);
        LambdaInvoke tearDown = phase("TearDown", cluster, whole);
        tearDown.addCatch(close, StateMachines.anyFailure());
        tearDown.next(close);
        List<LambdaInvoke> phases = Stream.of("Boot", "Promote", "Verify", "Grow")
                .map(name -> phase(name, cluster, whole))
                .toList();
        for (int n = 0; n < phases.size(); n++) {
            phases.get(n).addCatch(tearDown, StateMachines.anyFailure());
            phases.get(n).next(n + 1 < phases.size() ? phases.get(n + 1) : tearDown);
        }
        return new Choice(this, "Boots").when(Condition.booleanEquals("$.boots", true), phases.getFirst())
                .otherwise(close);
    }

    private LambdaInvoke phase(String name, VaultDrFunction function, Duration limit) {
        String phase = name.replaceAll("(?<!^)([A-Z])", "_$1").toUpperCase(Locale.ROOT);
        return StateMachines
                .invoke(LambdaInvoke.Builder.create(this, name)
                        .payload(TaskInput.fromObject(Event.ofMachine(new TreeMap<>(Map.of("phase", phase, "execution",
                                JsonPath.stringAt("$$.Execution.Id"), "startedAt",
                                JsonPath.stringAt("$$.Execution.StartTime"), "state", JsonPath.getEntirePayload())))))
                        .outputPath("$.Payload"), name, function.version(), limit);
    }
}
