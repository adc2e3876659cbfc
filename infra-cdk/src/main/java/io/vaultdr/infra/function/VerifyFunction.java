package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** A step of a failover: logs in to the DR cluster, reads the canary and writes. */
final class VerifyFunction extends FunctionSpec {
    VerifyFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "verify", "Reads and writes as a client would");
        timeout(Duration.ofMinutes(5));
        network(vault.drCluster().network(), vault.drCluster());
        may(Permissions.changeLedger(names, region),
                Permissions.readSecret(names, region, vault.drCluster().login() + "/verify"));
    }
}
