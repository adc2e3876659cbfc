package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.model.Check;
import io.vaultdr.model.Side;
import io.vaultdr.promotion.PilotLight;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.workflow.Promote;

import java.util.Optional;

/** {@code promote}, a step of a failover, restores the newest good snapshot into the DR cluster ({@link Promote}). */
public final class PromoteHandler extends FunctionHandler {
    public PromoteHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        VaultSettings.Failover failover = adapters.failover();
        super(LambdaFunction.step(adapters,
                _ -> new Promote(adapters.ledger(), adapters.drCatalog(), adapters.drProofs(), pilotLight(adapters),
                        new SnapshotPromotion(adapters.dr(), SnapshotPromotion.Documents.of(failover),
                                adapters.vaultClients(), adapters.nodeCommands()),
                        failover, adapters::readStandby, adapters.scratch()),
                _ -> new DiagnosticChecks(adapters).ledger()
                        .servers(Side.DR)
                        .bucket(adapters.drCatalog())
                        .skip(Check.DOCUMENT, failover.wipeDocument() + ", " + failover.restartDocument() + ", "
                                + failover.withoutAuditDocument(), "running one stops the server")));
    }

    /** Starts the first DR node, where none runs before a failover. */
    private static Optional<PilotLight> pilotLight(Adapters adapters) {
        return adapters.failover().strategy() == VaultSettings.Failover.Strategy.PILOT_LIGHT
                ? Optional.of(new PilotLight(adapters.dr(), adapters.capacity(), adapters.leaders()))
                : Optional.empty();
    }
}
