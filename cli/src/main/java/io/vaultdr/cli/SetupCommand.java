package io.vaultdr.cli;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.setup.SetupScript;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "setup",
    header = "Prints the script that prepares your cluster.",
    description = {
            "The script makes policies, logins and a small KV mount, and stores the logins in Secrets Manager. This"
                    + " command changes nothing: read the script, then run it with a token of yours. You can run it"
                    + " again at any time.",
            "",
            "vault-dr setup payments > setup.sh"})
final class SetupCommand extends VaultCommand {
    @Parameters(paramLabel = "VAULT", description = VAULT)
    private String name = "";

    @Override
    public Integer call() {
        // The script names an account only where the configuration has to have one.
        out().print(SetupScript.of(find(name).inAccount(Config.ANY_ACCOUNT)));
        return ExitCode.OK;
    }
}
