package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** Does what people ask for by the command line: shows the state, pauses, answers questions, opens incidents. */
final class ControlFunction extends FunctionSpec {
    ControlFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "control", "Does what people ask about " + vault.id());
        timeout(Duration.ofSeconds(30));
        // IAM lets some people invoke only "read", which changes nothing.
        aliases("read", "operate");
        dryRunDaily();
        may(Permissions.changeLedger(names, region),
                Permission.on(names.stateMachineArn(region), "states:StartExecution"),
                Permission.on(names.stateMachineArn(region), "states:SendTaskSuccess"));
    }
}
