package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

/** Does what people ask about an active-active vault: shows the state, pauses, answers questions. */
final class HealControlFunction extends FunctionSpec {
    HealControlFunction(Vault vault, Cluster cluster) {
        super(vault, cluster.region(), "heal-control", "Does what people ask about " + vault.id());
        beside(vault, cluster);
        aliases("read", "operate");
        dryRunDaily();
        may(Permissions.readSecret(names, region, cluster.login() + "/retire"));
    }
}
