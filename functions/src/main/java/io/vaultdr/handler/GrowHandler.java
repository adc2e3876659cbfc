package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.model.Check;
import io.vaultdr.model.Side;
import io.vaultdr.promotion.Capacity;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.workflow.Grow;

import java.util.List;

/** {@code grow}, a step of a failover, starts the other nodes of the promoted cluster ({@link Grow}). */
public final class GrowHandler extends FunctionHandler {
    public GrowHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        VaultSettings.Cluster dr = adapters.dr();
        String group = dr.autoScalingGroup().orElse("none");
        super(LambdaFunction.step(adapters,
                _ -> new Grow(dr, adapters.capacity(), adapters.leaders(), adapters.login()),
                _ -> new DiagnosticChecks(adapters).ledger()
                        .servers(Side.DR, Intent.GROW)
                        .all(Check.GROUP, group, () -> List.of(size(group, adapters.capacity().size(), dr.voters())))));
    }

    /** Whether the group may grow to {@code voters}. */
    private static Check size(String group, Capacity.Size size, int voters) {
        String saw = "wants " + size.desired() + ", may have " + size.max();
        return size.max() >= voters
                ? Check.ok(Check.GROUP, group, saw)
                : Check.failed(Check.GROUP, group, saw + " instances, but the cluster needs " + voters,
                        "Raise the group's maximum size");
    }
}
