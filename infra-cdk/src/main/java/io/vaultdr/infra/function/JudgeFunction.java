package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

/** The first step of a failover: judges the evidence once more, which lies beside the ledger. */
final class JudgeFunction extends FunctionSpec {
    JudgeFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "judge", "Judges the evidence once more");
        may(Permissions.changeLedger(names, region));
    }
}
