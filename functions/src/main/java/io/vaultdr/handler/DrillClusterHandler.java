package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.AutoScalingNodes;
import io.vaultdr.aws.DrillInstances;
import io.vaultdr.drill.ClusterDrill;
import io.vaultdr.drill.DrillInput;
import io.vaultdr.runtime.ClusterDrillSettings;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;
import java.time.Duration;

/**
 * {@code drill-cluster} promotes a cluster of its own in a drill ({@link ClusterDrill}), in a network without a way
 * out. The drill's state machine calls it for the phases {@code BOOT}, {@code PROMOTE}, {@code VERIFY}, {@code GROW}
 * and {@code TEAR_DOWN}. The last one always comes; a rule sends it again if the execution failed.
 */
public final class DrillClusterHandler extends FunctionHandler {
    private static final Duration POLL = Duration.ofSeconds(2);

    public DrillClusterHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        ClusterDrillSettings settings = Settings.ofEnvironment().read(ClusterDrillSettings.class);
        super(new LambdaFunction<>(DrillInput.class,
                (input, call) -> input.run(drill(adapters, settings), call.deadline()),
                _ -> new DiagnosticChecks(adapters).ledger().bucket(adapters.drCatalog()))
                .dryRun(adapters.metrics(), _ -> drill(adapters, settings).dryRun()));
    }

    private static ClusterDrill drill(Adapters adapters, ClusterDrillSettings settings) {
        VaultSettings.Cluster cluster = settings.cluster();
        var group = new AutoScalingNodes(adapters.aws().autoScaling(cluster.region()),
                cluster.autoScalingGroup().orElseThrow());
        DrillInstances instances = new DrillInstances(group, adapters.aws().ssm(cluster.region()),
                cluster.instanceTag().orElseThrow(), cluster.address().getPort());
        return new ClusterDrill(settings, new ClusterDrill.Ports(adapters.ledger(), instances, adapters.drCatalog(),
                adapters.vaultClients(), adapters.nodeCommands(), adapters.login()), adapters.scratch(), POLL);
    }
}
