package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.SecretsManagerLogins;
import io.vaultdr.cluster.InitializeCluster;
import io.vaultdr.model.Check;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.Login.Intent;

import java.util.List;
import java.util.Optional;

/**
 * {@code initialize-cluster} initialises home's cluster once, if the CDK app made it, and then reports what differs
 * from its setup ({@link InitializeCluster}). It runs every five minutes, in home's region only.
 */
public final class InitializeClusterHandler extends FunctionHandler {
    public InitializeClusterHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        List<String> recover = Settings.ofEnvironment()
                .find(ProofSettings.class)
                .map(ProofSettings::recover)
                .orElse(List.of());
        VaultSettings vault = adapters.vault();
        VaultSettings.Made made = vault.home().made().orElseThrow();
        InitializeCluster cluster = new InitializeCluster(vault,
                new VaultSetup(recover, true, Optional.empty(), made.breakGlass()),
                new InitializeCluster.Ports(adapters.leaders(), adapters.vaultClients(), adapters.login(),
                        adapters.nodeCommands(), adapters.secret(adapters.region(), made.initialisation()),
                        vault.sides()
                                .stream()
                                .map(vault::cluster)
                                .map(it -> adapters.secret(it.region(), made.recoveryKeys()))
                                .toList(),
                        SecretsManagerLogins.of(adapters.aws(), vault), adapters.pager()),
                adapters.metrics(), adapters.clock());
        super(new LambdaFunction<>(Event.Nothing.class, (_, call) -> cluster.run(false, call.deadline()),
                _ -> new DiagnosticChecks(adapters).servers(Side.HOME, Intent.CONFIGURE)
                        .pages()
                        .skip(Check.DOCUMENT, made.wipeDocument(), "running it empties the servers")
                        .skip("recovery keys", made.recoveryKeys(), "writing there replaces them"))
                .dryRun(adapters.metrics(), call -> cluster.run(true, call.deadline())));
    }
}
