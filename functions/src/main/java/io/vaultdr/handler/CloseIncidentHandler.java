package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.model.Side;
import io.vaultdr.workflow.CloseIncident;

/** {@code close-incident} ends a failover with any outcome, and pages people ({@link CloseIncident}). */
public final class CloseIncidentHandler extends FunctionHandler {
    public CloseIncidentHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(LambdaFunction.inFailover(adapters,
                (input, _) -> new CloseIncident(adapters.ledger(), adapters.pager(), adapters.capacityOf(Side.DR),
                        adapters.capacityOf(Side.HOME), adapters.clock()).close(input),
                _ -> new DiagnosticChecks(adapters).ledger().pages()));
    }
}
