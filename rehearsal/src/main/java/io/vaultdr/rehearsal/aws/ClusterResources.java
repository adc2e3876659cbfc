package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Trees.text;
import static io.vaultdr.rehearsal.aws.Trees.texts;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.rehearsal.aws.GroupSpec.Hook;
import io.vaultdr.rehearsal.aws.TemplateApplier.Resource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Puts the groups and load balancers of one stack together. Templates spread them over several resources: group, launch
 * template and subnets; load balancer, listener and target group. A shape that our templates don't have is refused.
 */
record ClusterResources(String stack, String region, Collection<Resource> resources) {
    /** The groups, with the role of each one's instances. */
    Map<GroupSpec, String> groups() {
        Map<GroupSpec, String> all = new LinkedHashMap<>();
        for (Resource group : Resource.all(resources, "AWS::AutoScaling::AutoScalingGroup")) {
            String name = group.name();
            JsonNode p = group.properties();
            JsonNode template = find("AWS::EC2::LaunchTemplate", p.at("/LaunchTemplate/LaunchTemplateId").asText())
                    .properties()
                    .path("LaunchTemplateData");
            JsonNode metadata = template.path("MetadataOptions");
            expect(metadata, "HttpTokens", "required");
            Map<String, String> tags = new LinkedHashMap<>();
            for (JsonNode of : template.path("TagSpecifications")) {
                if (text(of, "ResourceType").equals("instance")) {
                    of.path("Tags").forEach(tag -> put(tags, tag));
                }
            }
            for (JsonNode tag : p.path("Tags")) {
                if (tag.path("PropagateAtLaunch").asBoolean()) {
                    put(tags, tag);
                }
            }
            tags.put("aws:autoscaling:groupName", name);
            List<String> targets = texts(p.path("TargetGroupARNs"));
            expect(metadata, "InstanceMetadataTags", "enabled");
            JsonNode policy = p.path("InstanceMaintenancePolicy");
            GroupSpec spec = new GroupSpec(region, name, p.path("MinSize").asInt(), p.path("MaxSize").asInt(),
                    p.path("DesiredCapacity").asInt(p.path("MinSize").asInt()),
                    texts(p.path("VPCZoneIdentifier")).stream().map(this::zone).toList(), tags, hooks(name, p), targets,
                    policy.path("MinHealthyPercentage").asInt() == 100
                            && policy.path("MaxHealthyPercentage").asInt() > 100,
                    targets.stream()
                            .map(it -> draining(targetGroup(it)))
                            .max(Duration::compareTo)
                            .orElse(Duration.ZERO),
                    Groups.BOOT, text(template, "ImageId"));
            expect(p, "HealthCheckType", "EC2");
            all.put(spec, role(template));
        }
        return all;
    }

    /** The load balancers, one listener each. */
    List<LoadBalancer.Spec> loadBalancers() {
        List<LoadBalancer.Spec> all = new ArrayList<>();
        for (Resource resource : Resource.all(resources, "AWS::ElasticLoadBalancingV2::Listener")) {
            JsonNode listener = resource.properties();
            expect(listener, "Protocol", "TCP");
            JsonNode action = listener.path("DefaultActions").path(0);
            expect(action, "Type", "forward");
            String arn = text(action, "TargetGroupArn");
            JsonNode target = targetGroup(arn);
            expect(target, "Protocol", "TCP");
            expect(target, "TargetType", "instance");

            Resource balancer = find("AWS::ElasticLoadBalancingV2::LoadBalancer", text(listener, "LoadBalancerArn"));
            expect(balancer.properties(), "Type", "network");
            String port = target.path("HealthCheckPort").asText("traffic-port");
            all.add(new LoadBalancer.Spec(region, balancer.name(), balancer.attribute("DNSName"),
                    listener.path("Port").asInt(), arn, target.path("Port").asInt(),
                    new LoadBalancer.Check(text(target, "HealthCheckProtocol").toLowerCase(Locale.ROOT),
                            target.path("HealthCheckPath").asText("/"),
                            port.equals("traffic-port") ? target.path("Port").asInt() : Integer.parseInt(port),
                            target.path("Matcher").path("HttpCode").asText("200-399"),
                            seconds(target, "HealthCheckIntervalSeconds", 30),
                            seconds(target, "HealthCheckTimeoutSeconds", 6),
                            target.path("HealthyThresholdCount").asInt(5),
                            target.path("UnhealthyThresholdCount").asInt(2))));
        }
        return all;
    }

    private static void put(Map<String, String> tags, JsonNode tag) {
        tags.put(text(tag, "Key"), text(tag, "Value"));
    }

    private Resource find(String type, String ref) {
        return Resource.all(resources, type)
                .stream()
                .filter(it -> it.physical().ref().equals(ref))
                .findFirst()
                .orElseThrow(() -> unknown(type + " " + ref));
    }

    private String role(JsonNode template) {
        String profile = template.at("/IamInstanceProfile/Arn").asText().replaceFirst(".*/", "");
        return find("AWS::IAM::InstanceProfile", profile).properties().at("/Roles/0").asText();
    }

    private String zone(String subnet) {
        return text(find("AWS::EC2::Subnet", subnet).properties(), "AvailabilityZone");
    }

    private JsonNode targetGroup(String arn) {
        return find("AWS::ElasticLoadBalancingV2::TargetGroup", arn).properties();
    }

    private List<Hook> hooks(String group, JsonNode p) {
        List<Hook> read = p.path("LifecycleHookSpecificationList")
                .valueStream()
                .map(it -> new Hook(text(it, "LifecycleHookName"), launching(it),
                        seconds(it, "HeartbeatTimeout", 3_600), text(it, "DefaultResult").equals("CONTINUE")))
                .toList();
        if (read.stream().map(Hook::launching).distinct().count() != read.size()) {
            throw new IllegalArgumentException(stack + ": group " + group + " has two hooks of a kind: " + read);
        }
        return read;
    }

    private boolean launching(JsonNode hook) {
        String transition = text(hook, "LifecycleTransition");
        return switch (transition) {
            case "autoscaling:EC2_INSTANCE_LAUNCHING" -> true;
            case "autoscaling:EC2_INSTANCE_TERMINATING" -> false;
            default -> throw unknown("the transition " + transition);
        };
    }

    private static Duration draining(JsonNode targetGroup) {
        for (JsonNode attribute : targetGroup.path("TargetGroupAttributes")) {
            if (text(attribute, "Key").equals("deregistration_delay.timeout_seconds")) {
                return Duration.ofSeconds(attribute.path("Value").asLong());
            }
        }
        return Duration.ofMinutes(5);
    }

    private static Duration seconds(JsonNode p, String name, long otherwise) {
        return Duration.ofSeconds(p.path(name).asLong(otherwise));
    }

    private void expect(JsonNode p, String name, String expected) {
        if (!p.path(name).asText().equals(expected)) {
            throw new IllegalArgumentException(
                    stack + ": " + name + " is " + p.path(name) + ", only " + expected + " is simulated");
        }
    }

    private IllegalArgumentException unknown(String what) {
        return new IllegalArgumentException(stack + ": " + what + " isn't known here");
    }
}
