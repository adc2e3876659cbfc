package io.vaultdr.infra.cluster;

import io.vaultdr.drill.DrillInput.Phase;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.DrillIsolation;
import io.vaultdr.infra.construct.IsolatedNetwork;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.function.DrillClusterFunction;
import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.StackFunctions;
import io.vaultdr.infra.function.VaultDrFunction;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;

import software.amazon.awscdk.Aspects;
import software.amazon.awscdk.services.ec2.CfnSecurityGroup;
import software.amazon.awscdk.services.ec2.ISubnet;
import software.amazon.awscdk.services.events.EventField;
import software.amazon.awscdk.services.events.EventPattern;
import software.amazon.awscdk.services.events.Rule;
import software.amazon.awscdk.services.events.RuleTargetInput;
import software.amazon.awscdk.services.stepfunctions.IStateMachine;
import software.constructs.Construct;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a drill boots a cluster with: a network without a way out, a group that is empty except during a drill, and the
 * function that fills, restores and empties it. The instances have the image, boot script, key and documents of a real
 * promotion, but join only each other.
 */
public final class DrillCluster extends Construct {
    /** A successful drill ends long before. */
    private static final int LEFT_OVER_HOURS = 6;

    private final Names names;
    private final VaultDrFunction function;

    DrillCluster(Construct scope, String id, Vault vault, StackFunctions functions, PagingTopic pages) {
        super(scope, id);
        this.names = vault.names();
        NodeSettings node = NodeSettings.ofDrill(vault);
        String parameter = names.drillNodeSettings();
        FunctionSpec spec = new DrillClusterFunction(vault);
        IsolatedNetwork network = new IsolatedNetwork(this, "Network", names, node.region(), "drill",
                Stream.concat(spec.permissions().stream(), ServerGroup.permissions(names, parameter, node).stream())
                        .toList());
        VaultDrStack.parameter(this, "Node", parameter, Json.text(node));
        new ServerGroup(this, "Servers", vault,
                new ServerGroup.Props(names.drillGroup(), names.drillNodeRole(node.region()), parameter,
                        Names.drillInstances(vault.id()), node, 0,
                        network.vpc().getIsolatedSubnets().stream().map(ISubnet::getSubnetId).toList(),
                        Optional.empty(), security(network, node), Set.of(), List.of()));
        Aspects.of(this).add(new DrillIsolation());
        function = functions.deploy(this, spec, network);
        pages.alarm(this, "LeftOver",
                AlarmRule
                        .of(names, "drill-left-over",
                                "Instances of a drill of " + vault.id() + " still run " + LEFT_OVER_HOURS
                                        + " hours later: they cost money and hold a copy of its secrets.",
                                () -> Metrics
                                        .builder("AWS/AutoScaling", "GroupTotalInstances",
                                                Map.of("AutoScalingGroupName", names.drillGroup()), "Minimum", 60)
                                        .build())
                        .periods(LEFT_OVER_HOURS));
    }

    /** Lets nodes talk to each other, to the function and to the network's endpoints, and to nothing else. */
    private CfnSecurityGroup security(IsolatedNetwork network, NodeSettings node) {
        return CfnSecurityGroup.Builder.create(this, "Nodes")
                .groupName(names.drillGroup())
                .groupDescription("Nodes of a drill of " + names.vault())
                .vpcId(network.vpc().getVpcId())
                .securityGroupIngress(List.of(NodeSecurity.from(IsolatedNetwork.RANGE, node.apiPort(),
                        node.clusterPort(), "each other, and the function")))
                .securityGroupEgress(List.of(NodeSecurity.to(IsolatedNetwork.RANGE, 443, 443, "endpoints"),
                        NodeSecurity.to(IsolatedNetwork.RANGE, node.apiPort(), node.clusterPort(), "each other")))
                .build();
    }

    /** The function whose phases the drill's workflow runs. */
    public VaultDrFunction function() {
        return function;
    }

    /** Ends the instances also when an execution of the workflow is aborted, fails or times out. */
    public void tearDownAfter(IStateMachine machine) {
        Map<String, Object> input = new TreeMap<>();
        input.put("phase", Phase.TEAR_DOWN.name());
        input.put("execution", EventField.fromPath("$.detail.executionArn"));
        input.put("startedAt", EventField.fromPath("$.time"));
        input.put("state", Map.of());
        Map<String, Object> ended = new TreeMap<>();
        ended.put("stateMachineArn", List.of(machine.getStateMachineArn()));
        ended.put("status", List.of("ABORTED", "FAILED", "TIMED_OUT"));
        Rule.Builder.create(this, "Ended")
                .ruleName(names.of("drill-ended"))
                .description("Ends a drill's instances when its execution was ended")
                .eventPattern(EventPattern.builder()
                        .source(List.of("aws.states"))
                        .detailType(List.of("Step Functions Execution Status Change"))
                        .detail(ended)
                        .build())
                .targets(List.of(
                        function.target("live", 60).event(RuleTargetInput.fromObject(Event.ofMachine(input))).build()))
                .build();
    }
}
