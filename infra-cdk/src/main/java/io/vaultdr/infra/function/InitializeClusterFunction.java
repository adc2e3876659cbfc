package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/**
 * Initialises home's cluster, sets it up, and reports when somebody changes that. It may write recovery keys but never
 * read them, and wipes nodes whose keys were lost.
 */
final class InitializeClusterFunction extends FunctionSpec {
    InitializeClusterFunction(Vault vault) {
        super(vault, vault.home().region(), "initialize-cluster",
                "Sets up " + vault.id() + " once, then reports drift");
        timeout(Duration.ofMinutes(5));
        beside(vault, vault.home());
        every(Duration.ofMinutes(5), Duration.ofSeconds(2));
        dryRunDaily();
        alone();
        for (String keys : vault.clusterRegions()) {
            may(keys, Permissions.secret(names, keys, names.recoveryKeys(), "secretsmanager:PutSecretValue"));
        }
        may(Permissions.secret(names, region, names.initialisation(), "secretsmanager:GetSecretValue",
                "secretsmanager:PutSecretValue"));
        mayReplaceLogins(vault);
        may(Permissions.readSecret(names, region, vault.home().login() + "/configure"));
        vault.whole(vault.home())
                .forEach(it -> may(it.region(), Permissions.run(names, it.region(), it.instanceTag(), "wipe")));
        may(Permissions.page(names, region));
        alarm("NotInitialised", "not-initialised", "The cluster of " + vault.id() + " can't be set up, or must not be.",
                "InitializeProblems", "Maximum", 5).periods(3);
        alarm("Drift", "cluster-drift", "Somebody changed the settings that " + vault.id() + " was set up with.",
                "ClusterDrift", "Maximum", 60);
    }
}
