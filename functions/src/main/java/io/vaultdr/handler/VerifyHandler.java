package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.model.Side;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.workflow.Verify;

/** {@code verify}, a step of a failover, checks the promoted cluster before clients go there ({@link Verify}). */
public final class VerifyHandler extends FunctionHandler {
    public VerifyHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(LambdaFunction.step(adapters,
                _ -> new Verify(adapters.dr(), adapters.leaders(), adapters.login(), adapters.clock()),
                _ -> new DiagnosticChecks(adapters).ledger().servers(Side.DR, Intent.VERIFY)));
    }
}
