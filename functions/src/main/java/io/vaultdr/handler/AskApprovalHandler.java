package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.workflow.AskApproval;

/** {@code ask-approval}, a step of a failover, asks a person whether to go on ({@link AskApproval}). */
public final class AskApprovalHandler extends FunctionHandler {
    public AskApprovalHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(LambdaFunction.step(adapters,
                call -> new AskApproval(adapters.vault(), adapters.ledger(), adapters.executions(), adapters.pager(),
                        call.context().getFunctionName().replaceFirst("ask-approval$", "control"), adapters.clock()),
                _ -> new DiagnosticChecks(adapters).ledger().pages()).reportsOnlyChecks());
    }
}
