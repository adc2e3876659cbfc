package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

/** A step of a failover: asks people for their approval, and keeps the token with which the workflow goes on. */
final class AskApprovalFunction extends FunctionSpec {
    AskApprovalFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "ask-approval", "Asks people");
        may(Permissions.changeLedger(names, region),
                Permission.on(names.stateMachineArn(region), "states:SendTaskSuccess"),
                Permissions.page(names, region));
    }
}
