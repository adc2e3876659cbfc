package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.SecretsManagerLogins;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.LoginSecrets;
import io.vaultdr.setup.RotateLogins;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.Login.Intent;

import java.util.Comparator;
import java.util.List;

/**
 * {@code rotate-logins} replaces the secret ids by which functions log in to Vault. It runs by a schedule and does
 * nothing while the other side serves.
 */
public final class RotateLoginsHandler extends FunctionHandler {
    public RotateLoginsHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        VaultSettings vault = adapters.vault();
        Side side = adapters.side();
        List<LoginSecrets> secrets = SecretsManagerLogins.of(adapters.aws(), vault);
        RotateLogins rotation = new RotateLogins(VaultSetup.rotated(vault), vault.cluster(side), side,
                adapters::leading, adapters.leaders(), adapters.login(),
                new SecretsManagerLogins(adapters.region(), adapters.aws().secretsManager(adapters.region()),
                        vault.cluster(side).login(), VaultSetup.intents(vault)),
                secrets.stream().filter(it -> !it.region().equals(adapters.region())).toList(),
                adapters.snapshotStores()
                        .stream()
                        .sorted(Comparator.comparing(it -> !it.region().equals(adapters.region())))
                        .toList(),
                adapters.clock(), adapters.metrics());
        super(new LambdaFunction<>(Event.Nothing.class, (_, _) -> rotation.run(false),
                _ -> new DiagnosticChecks(adapters).ledger()
                        .servers(side, Intent.ROTATE)
                        .buckets(adapters.vault().seen()))
                .dryRun(adapters.metrics(), _ -> rotation.run(true)));
    }
}
