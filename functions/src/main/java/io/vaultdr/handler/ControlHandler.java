package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.failover.SituationReader;
import io.vaultdr.workflow.Control;
import io.vaultdr.workflow.ControlInput;

/**
 * {@code control} does what people ask for: status, pause, resume, approve, reject, fail over ({@link Control}). Its
 * dry run is a status.
 */
public final class ControlHandler extends FunctionHandler {
    public ControlHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(new LambdaFunction<>(ControlInput.class, (input, call) -> act(adapters, input, call),
                _ -> new DiagnosticChecks(adapters).ledger())
                .dryRun(adapters.metrics(), call -> act(adapters, ControlInput.STATUS, call)));
    }

    private static Record act(Adapters adapters, ControlInput input, Invocation call) {
        SituationReader situation = new SituationReader(adapters.vault(), adapters.ledger(), adapters.evidence(),
                adapters.clock());
        return input.act(adapters.vault().vault(),
                new Control(adapters.vault(), adapters.ledger(), situation::now, adapters.executions(),
                        adapters.clock())::act,
                call.context().getInvokedFunctionArn(), call.context().getAwsRequestId());
    }
}
