package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.VaultDrStack.Synthesis;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.FunctionSpec.Service;
import io.vaultdr.infra.function.StackFunctions;
import io.vaultdr.model.Side;

import software.amazon.awscdk.Stack;
import software.amazon.awscdk.services.cloudwatch.IWidget;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Clusters that the CDK app makes. The rest of the app uses them through this class. */
public final class MadeClusters {
    /** The ports between the nodes of an active-active cluster, after that of the API. */
    public static final String RAFT_PORTS = NodeSettings.CLUSTER_PORT + " to " + NodeSettings.LAST_CLUSTER_PORT;

    private MadeClusters() {}

    /**
     * Makes the stacks of a vault's clusters: the image, then what each region needs, then the DR side's servers.
     *
     * @param backups the Backup stacks, whose topics these stacks use
     */
    public static List<Stack> stacks(Synthesis synthesis, Vault vault, List<Stack> backups) {
        List<Stack> stacks = new ArrayList<>();
        if (vault.servers().isPresent()) {
            stacks.add(new ImageStack(synthesis, vault));
        }
        vault.clusterRegions().forEach(region -> stacks.add(new ClusterStack(synthesis, vault, region)));
        for (Stack stack : stacks) {
            backups.stream()
                    .filter(backup -> backup.getRegion().equals(stack.getRegion()))
                    .forEach(backup -> stack.addStackDependency(backup,
                            "EventBridge refuses a rule whose role doesn't exist yet"));
        }
        if (vault.probed() && vault.madeSides().contains(Side.DR)) {
            // These servers may still serve after the vault was stepped down to an earlier stage. So they have a stack
            // of their own: cdk deploy deletes what a stack no longer has, but never a whole stack.
            VaultStack standby = new VaultStack(synthesis, vault, "standby", vault.drCluster().region(),
                    "Servers of " + vault.id() + "'s DR side");
            ClusterServers.create(standby, standby.importPages(), Side.DR);
            stacks.add(standby);
        }
        return stacks;
    }

    /** Adds the cluster that drills start to {@code stack}, if the vault's drills start one. */
    public static Optional<DrillCluster> ofDrills(Stack stack, Vault vault, StackFunctions functions,
            PagingTopic pages) {
        return vault.bootsDrills()
                ? Optional.of(new DrillCluster(stack, "Cluster", vault, functions, pages))
                : Optional.empty();
    }

    /** The rows of a dashboard about the nodes of a vault's clusters. */
    public static List<List<IWidget>> widgets(Vault vault) {
        List<WatchedCluster> clusters = vault.madeSides().stream().map(side -> WatchedCluster.of(vault, side)).toList();
        return Stream
                .concat(clusters.stream().flatMap(it -> NodeWidgets.health(it).stream()),
                        clusters.stream().flatMap(it -> NodeWidgets.load(it).stream()))
                .toList();
    }

    /** The AWS services that the nodes of a cluster call, each with its region. */
    public static List<Service> services(Vault vault, Side side) {
        Names names = vault.names();
        NodeSettings node = NodeSettings.of(vault, side);
        Set<Service> services = new LinkedHashSet<>();
        Stream.of(ServerGroup.permissions(names, names.nodeSettings(side), node),
                AgentConfiguration.permissions(WatchedCluster.of(vault, side)))
                .flatMap(List::stream)
                .flatMap(permission -> permission.services().stream())
                .filter(service -> !service.equals("s3"))
                .sorted()
                .forEach(service -> services.add(new Service(service, node.region())));
        node.quarantine().forEach(mark -> services.add(new Service("s3", mark.region())));
        node.activeActive().ifPresent(it -> it.regions().forEach(at -> services.add(new Service("ssm", at.region()))));
        return List.copyOf(services);
    }

    /** How many metrics the nodes of one cluster send: the server's, processors, memory and two of disks. */
    public static int metrics(Vault vault) {
        return ServerMetric.of(vault.edition()).size() + 4;
    }

    /** How many alarms watch the nodes of one cluster, one of them over new images. */
    public static int alarms(Vault vault, Side side) {
        boolean burstable = vault.servers().orElseThrow().instanceType().startsWith("t");
        return (side == Side.HOME && vault.activeActive().isEmpty() ? 18 : 17) + (burstable ? 1 : 0);
    }
}
