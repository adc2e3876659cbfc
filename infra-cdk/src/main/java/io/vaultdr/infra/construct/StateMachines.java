package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import software.amazon.awscdk.services.events.targets.SfnStateMachine;
import software.amazon.awscdk.services.lambda.IFunction;
import software.amazon.awscdk.services.logs.LogGroup;
import software.amazon.awscdk.services.stepfunctions.CatchProps;
import software.amazon.awscdk.services.stepfunctions.DefinitionBody;
import software.amazon.awscdk.services.stepfunctions.IChainable;
import software.amazon.awscdk.services.stepfunctions.LogLevel;
import software.amazon.awscdk.services.stepfunctions.LogOptions;
import software.amazon.awscdk.services.stepfunctions.QueryLanguage;
import software.amazon.awscdk.services.stepfunctions.RetryProps;
import software.amazon.awscdk.services.stepfunctions.StateMachine;
import software.amazon.awscdk.services.stepfunctions.Timeout;
import software.amazon.awscdk.services.stepfunctions.Wait;
import software.amazon.awscdk.services.stepfunctions.WaitTime;
import software.amazon.awscdk.services.stepfunctions.tasks.LambdaInvoke;
import software.constructs.Construct;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What all state machines have in common. */
public final class StateMachines {
    private StateMachines() {}

    /** Makes a machine with a log, traces and a role of its own. */
    public static StateMachine create(Construct scope, String region, String name, String comment,
            List<Permission> permissions, Duration timeout, IChainable start) {
        LogGroup log = VaultDrStack.log(scope, "/aws/vendedlogs/states/" + name);
        List<Permission> all = Stream.concat(permissions.stream(), Permissions.observedMachine().stream()).toList();
        return StateMachine.Builder.create(scope, "Machine")
                .stateMachineName(name)
                .comment(comment)
                .queryLanguage(QueryLanguage.JSON_PATH)
                .definitionBody(DefinitionBody.fromChainable(start))
                .role(Roles.role(scope, "Role", name + "-machine-" + region, "states.amazonaws.com", all)
                        .withoutPolicyUpdates())
                .timeout(CdkDurations.of(timeout))
                .tracingEnabled(true)
                .logs(LogOptions.builder()
                        .destination(log)
                        .level(LogLevel.ALL)
                        // Execution data holds the token of a waiting approval.
                        .includeExecutionData(false)
                        .build())
                .build();
    }

    /** The machine as the target of a rule, which starts it by a role named {@code role}. */
    public static SfnStateMachine.Builder target(Construct scope, StateMachine machine, String role, String arn) {
        return SfnStateMachine.Builder.create(machine)
                .role(Roles
                        .role(scope, "DryRunRole", role, "events.amazonaws.com",
                                List.of(Permission.on(arn, "states:StartExecution")))
                        .withoutPolicyUpdates());
    }

    /** Lets a machine call functions, by the ends of their names. */
    public static List<Permission> invoke(Names names, String region, Stream<String> purposes) {
        return purposes.map(purpose -> Permission.onPattern(names.functionArn(region, purpose) + ":*",
                "An execution keeps the versions that it began with, also after a deployment", "lambda:InvokeFunction"))
                .toList();
    }

    /** Calls a function, and again when Lambda or the function says that it may help. */
    public static LambdaInvoke invoke(LambdaInvoke.Builder task, String name, IFunction function, Duration timeout) {
        LambdaInvoke invoke = task.stateName(name)
                .lambdaFunction(function)
                .taskTimeout(Timeout.duration(CdkDurations.of(timeout)))
                .retryOnServiceExceptions(false)
                .build();
        invoke.addRetry(RetryProps.builder()
                .errors(List.of("Lambda.ServiceException", "Lambda.AWSLambdaException", "Lambda.SdkClientException",
                        "Lambda.TooManyRequestsException", "Lambda.Unknown", "Runtime.ExitError", "Sandbox.Timedout",
                        "io.vaultdr.model.Failure$Retryable", "io.vaultdr.model.Failure$OutcomeUnknown"))
                .interval(CdkDurations.of(Duration.ofSeconds(1)))
                .backoffRate(2)
                .maxDelay(CdkDurations.of(Duration.ofSeconds(10)))
                .maxAttempts(6)
                .build());
        return invoke;
    }

    /** Catches every error, and keeps it in the state's data under {@code failure}. */
    public static CatchProps anyFailure() {
        return CatchProps.builder().errors(List.of("States.ALL")).resultPath("$.failure").build();
    }

    public static Wait pause(Construct scope, String name, Duration duration) {
        return Wait.Builder.create(scope, name).time(WaitTime.duration(CdkDurations.of(duration))).build();
    }
}
