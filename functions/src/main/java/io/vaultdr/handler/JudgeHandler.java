package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.failover.SituationReader;
import io.vaultdr.workflow.Judge;

/** {@code judge}, the first step of a failover, looks at the evidence once more ({@link Judge}). */
public final class JudgeHandler extends FunctionHandler {
    public JudgeHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(LambdaFunction.step(adapters,
                _ -> new Judge(adapters.vault(),
                        new SituationReader(adapters.vault(), adapters.ledger(), adapters.evidence(),
                                adapters.clock())::now,
                        adapters.clock()),
                _ -> new DiagnosticChecks(adapters).ledger()));
    }
}
