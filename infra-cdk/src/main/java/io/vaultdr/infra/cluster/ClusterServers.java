package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.infra.function.StackFunctions;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Json;

import software.constructs.Construct;

import java.util.Optional;
import java.util.Set;

/** The servers of a made cluster, with subnets, load balancer, alarms and the functions that look after them. */
final class ClusterServers {
    private ClusterServers() {}

    /** Makes them in {@code stack}, which has to be in the side's region. */
    static void create(VaultStack stack, PagingTopic pages, Side side) {
        Vault vault = stack.vault;
        Names names = stack.names;
        stack.setTerminationProtection(vault.servers().orElseThrow().protect());
        Cluster cluster = vault.cluster(side);
        String name = names.group(side);
        NodeSettings node = NodeSettings.of(vault, side);
        NodeSubnets subnets = new NodeSubnets(stack, "Subnets", name, cluster.network().vpc(),
                cluster.made().orElseThrow());
        NodeSecurity security = new NodeSecurity(stack, "Security", name, cluster, vault.peerRanges(cluster));
        LoadBalancer balancer = new LoadBalancer(stack, "Clients", name, cluster, subnets, security.balancer(),
                vault.activeActive());
        VaultDrStack.parameter(stack, "Node", names.nodeSettings(side), Json.text(node));
        WatchedCluster watched = WatchedCluster.of(vault, side);
        AgentConfiguration.deploy(new Construct(stack, "Agent"), watched);
        boolean reserved = side == Side.DR && vault.servers().orElseThrow().capacityReservation();
        new ServerGroup(stack, "Servers", vault,
                new ServerGroup.Props(name, names.nodeRole(node.region()), names.nodeSettings(side),
                        Names.instances(vault.id(), side), node, vault.fewest(side), subnets.ids(),
                        Optional.of(balancer), security.nodes(),
                        reserved ? cluster.made().orElseThrow().subnets().keySet() : Set.of(),
                        AgentConfiguration.permissions(watched)));
        new NodeAlarms(stack, "Alarms", watched, pages, balancer.unhealthyTargets());
        new NodeRefresh(stack, "Refresh", names, side, stack.getRegion(),
                ServerGroup.usualSize(vault, vault.fewest(side)), NodeRefresh.delay(vault, side),
                side == Side.DR && vault.probed(), NodeAlarms.unwell(watched), pages);
        Construct care = new Construct(stack, "Care");
        StackFunctions functions = new StackFunctions(stack, pages, "cluster");
        Functions.ofCluster(vault, side).forEach(function -> functions.deploy(care, function));
    }
}
