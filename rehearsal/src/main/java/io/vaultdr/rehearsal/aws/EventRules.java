package io.vaultdr.rehearsal.aws;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.runtime.Json;
import io.vaultdr.testing.Moto;

import software.amazon.event.ruler.RuleCompiler;
import software.amazon.event.ruler.Ruler;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The events of EventBridge, and its rules with event patterns. The library event-ruler matches them. */
public final class EventRules {
    /** A rule. Its targets get the event unchanged. */
    record Rule(String region, String arn, String pattern, List<TemplateApplier.Target> to) {
        /** Throws {@link IllegalArgumentException} for a pattern that EventBridge would refuse. */
        Rule {
            String mistake = RuleCompiler.check(pattern);
            if (mistake != null) {
                throw new IllegalArgumentException(arn + ": its event pattern can't be read: " + mistake);
            }
        }

        boolean matches(String event) {
            try {
                return Ruler.matchesRule(event, pattern);
            } catch (Exception e) {
                throw new IllegalStateException("the rehearsal made an event that isn't JSON", e);
            }
        }
    }

    /** The services whose events are simulated. */
    static final Set<String> SOURCES = Set.of("aws.autoscaling", "aws.cloudwatch", "aws.s3");

    private EventRules() {}

    /** What can happen to an object. */
    enum ObjectEvent {
        PUT("Object Created", "PutObject"), UPLOADED("Object Created", "CompleteMultipartUpload"),
        /** It was restored from a Glacier class. */
        RESTORED("Object Restore Completed", "");

        private final String type;
        private final String reason;

        ObjectEvent(String type, String reason) {
            this.type = type;
            this.reason = reason;
        }
    }

    /**
     * The event of S3 that something happened to an object.
     *
     * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/ev-events.html">Event message structure</a>
     */
    static String ofObject(String region, String bucket, String key, ObjectEvent what, Instant at) {
        ObjectNode event = event(region, what.type, "aws.s3", "arn:aws:s3:::" + bucket, at);
        ObjectNode detail = event.putObject("detail");
        detail.put("version", "0");
        detail.putObject("bucket").put("name", bucket);
        detail.putObject("object").put("key", key);
        if (what == ObjectEvent.RESTORED) {
            detail.put("requester", "s3.amazonaws.com");
        } else {
            detail.put("reason", what.reason).put("requester", Moto.ACCOUNT);
        }
        return event.toString();
    }

    /**
     * The event of Auto Scaling that a hook holds an instance.
     *
     * @see <a href="https://docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-event-reference.html">Event
     * reference</a>
     */
    static String ofHook(Instance instance, GroupSpec.Hook hook, String token, Instant at) {
        ObjectNode event = event(instance.region(),
                hook.launching() ? "EC2 Instance-launch Lifecycle Action" : "EC2 Instance-terminate Lifecycle Action",
                "aws.autoscaling", group(instance.region(), instance.group()), at);
        event.putObject("detail")
                .put("LifecycleActionToken", token)
                .put("AutoScalingGroupName", instance.group())
                .put("LifecycleHookName", hook.name())
                .put("EC2InstanceId", instance.id())
                .put("LifecycleTransition",
                        "autoscaling:EC2_INSTANCE_" + (hook.launching() ? "LAUNCHING" : "TERMINATING"))
                .put("Origin", hook.launching() ? "EC2" : "AutoScalingGroup")
                .put("Destination", hook.launching() ? "AutoScalingGroup" : "EC2");
        return event.toString();
    }

    /** The event of Auto Scaling that an instance refresh is {@code Started}, {@code Succeeded} or {@code Failed}. */
    static String ofRefresh(String region, String group, String refresh, String what, Instant at) {
        ObjectNode event = event(region, "EC2 Auto Scaling Instance Refresh " + what, "aws.autoscaling",
                group(region, group), at);
        event.putObject("detail").put("InstanceRefreshId", refresh).put("AutoScalingGroupName", group);
        return event.toString();
    }

    private static String group(String region, String name) {
        return "arn:aws:autoscaling:%s:%s:autoScalingGroup:%s:autoScalingGroupName/%s".formatted(region, Moto.ACCOUNT,
                UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)), name);
    }

    /** The event that a schedule sends at {@code time}; {@code rule} is the schedule's ARN. */
    public static String ofSchedule(String region, String rule, Instant time) {
        ObjectNode event = event(region, "Scheduled Event", "aws.events", rule, time);
        event.putObject("detail");
        return event.toString();
    }

    /** An event without its detail. */
    static ObjectNode event(String region, String type, String source, String resource, Instant at) {
        ObjectNode event = Json.MAPPER.createObjectNode();
        event.put("version", "0").put("id", UUID.randomUUID().toString());
        event.put("detail-type", type).put("source", source);
        event.put("account", Moto.ACCOUNT).put("time", at.toString()).put("region", region);
        event.putArray("resources").add(resource);
        return event;
    }
}
