package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.healing.HealControl;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.workflow.ControlInput;

import java.util.function.BiFunction;

/**
 * {@code heal-control} does what people ask about an active-active vault ({@link HealControl}). Its dry run is a
 * status.
 */
public final class HealControlHandler extends FunctionHandler {
    public HealControlHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        HealControl control = new HealControl(adapters.vault(), adapters.leaders(), adapters.login(), adapters.clock());
        BiFunction<ControlInput, Invocation, Record> act = (input, call) -> input.act(adapters.vault().vault(),
                control::act, call.context().getInvokedFunctionArn(), call.context().getAwsRequestId());
        super(new LambdaFunction<>(ControlInput.class, act,
                _ -> new DiagnosticChecks(adapters).servers(adapters.side(), Intent.RETIRE))
                .dryRun(adapters.metrics(), call -> act.apply(ControlInput.STATUS, call)));
    }
}
