package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.SsmCommands;
import io.vaultdr.healing.Recover;
import io.vaultdr.runtime.VaultSettings;

import java.time.Duration;

/**
 * {@code recover} brings an active-active cluster back from one survivor, when a person asks for it ({@link Recover}).
 * Its dry run asks the nodes of its region what they hold.
 */
public final class RecoverHandler extends FunctionHandler {
    /** Delivery takes up to 30 s. */
    private static final Duration ASKING = Duration.ofSeconds(40);

    /** A region that is only slow must not count as lost. */
    private static final Duration CALL = Duration.ofSeconds(10);

    public RecoverHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        VaultSettings vault = adapters.vault();
        SsmCommands commands = new SsmCommands(adapters.aws()::ssm, adapters.clock(), CALL);
        Recover recover = new Recover(
                vault, adapters.leaders(), side -> commands.readAll(vault.cluster(side),
                        vault.activeActive().orElseThrow().memberDocument(), ASKING, Recover.Member.class),
                adapters.marks(), adapters.clock());
        super(new LambdaFunction<>(Recover.Request.class,
                (input, call) -> recover.run(input, call.context().getInvokedFunctionArn().endsWith(":operate"),
                        call.deadline()),
                _ -> new DiagnosticChecks(adapters).servers(adapters.side()))
                .dryRun(adapters.metrics(), _ -> recover.dryRun(adapters.side())));
    }
}
