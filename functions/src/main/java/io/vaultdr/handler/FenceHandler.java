package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.model.Check;
import io.vaultdr.model.Side;
import io.vaultdr.workflow.Fence;

/** {@code fence}, a step of a failover, keeps home's servers from serving ({@link Fence}). */
public final class FenceHandler extends FunctionHandler {
    public FenceHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(LambdaFunction.step(adapters, _ -> new Fence(adapters.vault(), adapters.nodeCommands(),
                adapters.quarantineMarks(), adapters.leaders(), adapters.capacityOf(Side.HOME)),
                _ -> checks(adapters)));
    }

    private static DiagnosticChecks checks(Adapters adapters) {
        DiagnosticChecks checks = new DiagnosticChecks(adapters).ledger()
                .servers(Side.HOME)
                .skip(Check.DOCUMENT, adapters.failover().stopDocument(), "running it stops home's servers");
        adapters.quarantineMarks()
                .forEach(mark -> checks.skip("quarantine mark", mark.place(), "a mark keeps home's servers stopped"));
        return checks;
    }
}
