package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** Brings an active-active cluster back from one survivor. No schedule or event starts it, but for its dry run. */
final class RecoverFunction extends FunctionSpec {
    RecoverFunction(Vault vault, Cluster cluster) {
        super(vault, cluster.region(), "recover", "Brings " + vault.id() + " back after it has lost its majority");
        timeout(Duration.ofMinutes(15));
        beside(vault, cluster);
        // Who may run the doctor can't start a recovery.
        aliases("read", "operate");
        dryRunDaily();
        alone();
        may(Permissions.unscoped("ssm:GetCommandInvocation"));
        for (Cluster each : vault.whole(cluster)) {
            may(each.region(), Permissions.run(names, each.region(), each.instanceTag(), "member"));
            may(each.region(), Permissions.marks(names, each.region(), "ssm:GetParameter", "ssm:PutParameter"));
        }
    }
}
