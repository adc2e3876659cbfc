package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Servers;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.Roles;
import io.vaultdr.infra.construct.Suppressions;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.VaultSettings.Tag;

import software.amazon.awscdk.TagProps;
import software.amazon.awscdk.Tags;
import software.amazon.awscdk.services.autoscaling.CfnAutoScalingGroup;
import software.amazon.awscdk.services.ec2.CfnCapacityReservation;
import software.amazon.awscdk.services.ec2.CfnLaunchTemplate;
import software.amazon.awscdk.services.ec2.CfnSecurityGroup;
import software.amazon.awscdk.services.iam.CfnInstanceProfile;
import software.constructs.Construct;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Auto Scaling group of a cluster. It only says how few instances there may be, never how many there are: a
 * deployment that set a size would shrink a DR cluster that serves. The group replaces instances by EC2's checks only,
 * since a standby or a sealed node is healthy; the load balancer and the lifecycle hooks look at the server.
 *
 * <p>
 * The image's id comes from the parameter {@link Names#image} at each launch. There is no user data: a tag names the
 * parameter with the node's settings.
 */
final class ServerGroup extends Construct {
    private static final String[] UNSEAL = {"kms:Encrypt", "kms:Decrypt", "kms:DescribeKey"};

    /** Longer than a node takes to boot and to vote. RetirePeer extends it. */
    private static final int HEARTBEAT_SECONDS = 900;

    private final CfnAutoScalingGroup group;

    /**
     * What groups differ in.
     *
     * @param name of the group and its template
     * @param role the name of the instances' role
     * @param parameter the SSM parameter with the nodes' settings
     * @param fewest the smallest size
     * @param subnets the ids of the subnets
     * @param balancer what sends clients to the instances. With it, hooks hold an instance until its node votes, and
     * until its peer is removed
     * @param reserved the zones in which instances are reserved
     * @param permissions of the instances, beside those of every node
     */
    record Props(String name, String role, String parameter, Tag tag, NodeSettings node, int fewest,
            List<String> subnets, Optional<LoadBalancer> balancer, CfnSecurityGroup security, Set<String> reserved,
            List<Permission> permissions) {}

    ServerGroup(Construct scope, String id, Vault vault, Props props) {
        super(scope, id);
        Names names = vault.names();
        Servers servers = vault.servers().orElseThrow();
        CfnInstanceProfile profile = Roles.instanceProfile(this, props.role(), Stream
                .concat(permissions(names, props.parameter(), props.node()).stream(), props.permissions().stream())
                .toList());
        CfnLaunchTemplate template = template(names, props, servers, profile);
        Suppressions.lint(template, "E1152", "EC2 looks the parameter up at each launch; the rule knows ids only");
        group = CfnAutoScalingGroup.Builder.create(this, "Group")
                .autoScalingGroupName(props.name())
                .minSize(String.valueOf(props.fewest()))
                // One more, for the node that replaces another.
                .maxSize(String.valueOf(servers.nodes() + 1))
                .vpcZoneIdentifier(props.subnets())
                .launchTemplate(CfnAutoScalingGroup.LaunchTemplateSpecificationProperty.builder()
                        .launchTemplateId(template.getRef())
                        .version(template.getAttrLatestVersionNumber())
                        .build())
                .targetGroupArns(props.balancer().map(it -> List.of(it.targets().getRef())).orElse(null))
                .healthCheckType("EC2")
                .healthCheckGracePeriod(0)
                .instanceMaintenancePolicy(CfnAutoScalingGroup.InstanceMaintenancePolicyProperty.builder()
                        // The new node votes before the old one goes.
                        .minHealthyPercentage(100)
                        .maxHealthyPercentage(oneMore(usualSize(vault, props.fewest())))
                        .build())
                .lifecycleHookSpecificationList(props.balancer().isPresent()
                        ? List.of(hook(names.launchHook(), "LAUNCHING", "ABANDON"),
                                hook(names.terminationHook(), "TERMINATING", "CONTINUE"))
                        : null)
                .metricsCollection(
                        List.of(CfnAutoScalingGroup.MetricsCollectionProperty.builder().granularity("1Minute").build()))
                .build();
        if (!props.reserved().isEmpty()) {
            reserve(props.reserved(), vault.reservedPerZone(), servers);
        }
        props.balancer().ifPresent(it -> group.getNode().addDependency(it.listener()));
        Map.of("Name", props.name(), Names.NODE_TAG, props.parameter(), props.tag().key(), props.tag().value())
                .forEach((key, value) -> Tags.of(group)
                        // Wins over the stack's own tag of that key.
                        .add(key, value, TagProps.builder().priority(200).applyToLaunchedInstances(true).build()));
        Suppressions.nag(group, "AwsSolutions-AS3",
                "Functions hear of every launch and termination and page where a person is needed");
    }

    /** How many instances a group has while it serves; {@code fewest} is its smallest size. */
    static int usualSize(Vault vault, int fewest) {
        return vault.activeActive().isPresent() ? fewest : vault.servers().orElseThrow().nodes();
    }

    /** The percentage that lets a group of {@code nodes} have one more, but not two. */
    static int oneMore(int nodes) {
        return Math.ceilDiv((nodes + 1) * 100, nodes);
    }

    /**
     * What every node may do: read its settings, certificate and licence, use the seal key, find the other nodes, read
     * quarantine marks, page, and be managed by Systems Manager.
     */
    static List<Permission> permissions(Names names, String parameter, NodeSettings node) {
        String region = node.region();
        List<Permission> all = new ArrayList<>();
        all.add(Permission.on(names.arn("ssm", region, "parameter" + parameter), "ssm:GetParameter"));
        all.add(Permissions.readSecret(names, region, node.tlsSecret()));
        node.licenceSecret().ifPresent(it -> all.add(Permissions.readSecret(names, region, it)));
        String key = node.seal().key();
        all.add(key.startsWith("alias/")
                ? Permissions.keyWithAlias(names, region, key, UNSEAL)
                : Permission.on(key, UNSEAL));
        for (NodeSettings.Mark mark : node.quarantine()) {
            String bucket = "arn:aws:s3:::" + mark.bucket();
            all.add(Permission.on(bucket + "/" + mark.key(), "s3:GetObject"));
            // Without the right to list, a missing mark is answered like a forbidden one.
            all.add(Permission.on(bucket, "s3:ListBucket"));
        }
        node.activeActive()
                .ifPresent(it -> it.regions()
                        .forEach(at -> all.add(Permissions.marks(names, at.region(), "ssm:GetParameter"))));
        all.add(Permission.on(node.pages(), "sns:Publish"));
        all.add(Permissions.unscoped("ec2:DescribeInstances"));
        all.add(Permissions.managedInstance());
        return all;
    }

    private CfnLaunchTemplate template(Names names, Props props, Servers servers, CfnInstanceProfile profile) {
        return CfnLaunchTemplate.Builder.create(this, "Template")
                .launchTemplateName(props.name())
                .launchTemplateData(CfnLaunchTemplate.LaunchTemplateDataProperty.builder()
                        .imageId("resolve:ssm:" + names.image())
                        .instanceType(servers.instanceType())
                        .iamInstanceProfile(CfnLaunchTemplate.IamInstanceProfileProperty.builder()
                                .arn(profile.getAttrArn())
                                .build())
                        .securityGroupIds(List.of(props.security().getAttrGroupId()))
                        .metadataOptions(CfnLaunchTemplate.MetadataOptionsProperty.builder()
                                .httpEndpoint("enabled")
                                .httpTokens("required")
                                .httpPutResponseHopLimit(1)
                                .instanceMetadataTags("enabled")
                                .build())
                        .blockDeviceMappings(List.of(CfnLaunchTemplate.BlockDeviceMappingProperty.builder()
                                .deviceName("/dev/xvda")
                                .ebs(CfnLaunchTemplate.EbsProperty.builder()
                                        .encrypted(true)
                                        .volumeType("gp3")
                                        .volumeSize(servers.volumeGiB())
                                        .deleteOnTermination(true)
                                        .build())
                                .build()))
                        .monitoring(CfnLaunchTemplate.MonitoringProperty.builder().enabled(true).build())
                        .build())
                .build();
    }

    /** Reserves in each zone as many instances as the group puts there, for this group only. */
    private void reserve(Set<String> zones, int perZone, Servers servers) {
        List<String> reserved = zones.stream()
                .map(zone -> CfnCapacityReservation.Builder.create(this, "Reserved-" + zone)
                        .availabilityZone(zone)
                        .instanceCount(perZone)
                        .instancePlatform("Linux/UNIX")
                        .instanceType(servers.instanceType())
                        .instanceMatchCriteria("targeted")
                        .endDateType("unlimited")
                        .build()
                        .getRef())
                .toList();
        group.setCapacityReservationSpecification(CfnAutoScalingGroup.CapacityReservationSpecificationProperty.builder()
                // Without a free reservation, an instance is launched all the same.
                .capacityReservationPreference("capacity-reservations-first")
                .capacityReservationTarget(CfnAutoScalingGroup.CapacityReservationTargetProperty.builder()
                        .capacityReservationIds(reserved)
                        .build())
                .build());
    }

    private static CfnAutoScalingGroup.LifecycleHookSpecificationProperty hook(String name, String transition,
            String otherwise) {
        return CfnAutoScalingGroup.LifecycleHookSpecificationProperty.builder()
                .lifecycleHookName(name)
                .lifecycleTransition("autoscaling:EC2_INSTANCE_" + transition)
                .heartbeatTimeout(HEARTBEAT_SECONDS)
                .defaultResult(otherwise)
                .build();
    }
}
