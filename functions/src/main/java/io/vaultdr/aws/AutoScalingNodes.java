package io.vaultdr.aws;

import io.vaultdr.cluster.NodeGroup;
import io.vaultdr.cluster.NodeGroup.Instance;
import io.vaultdr.cluster.NodeGroup.Lifecycle;
import io.vaultdr.model.Failure;
import io.vaultdr.promotion.Capacity;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.Activity;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/**
 * An EC2 Auto Scaling group: its size, its instances, and the lifecycle hooks that hold them.
 *
 * @see <a href="https://docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-lifecycle.html">The lifecycle of
 * an instance</a>
 */
public record AutoScalingNodes(AutoScalingClient autoScaling, String group) implements Capacity, NodeGroup {
    private static final Pattern INSTANCE = Pattern.compile("\\bi-[0-9a-z]+");

    /** The processes that terminate instances. */
    private static final List<String> ENDING = List.of("Terminate", "ReplaceUnhealthy", "AZRebalance");

    Optional<AutoScalingGroup> find() {
        return AwsCalls
                .read("read Auto Scaling group " + group,
                        () -> autoScaling.describeAutoScalingGroups(r -> r.autoScalingGroupNames(group)))
                .autoScalingGroups()
                .stream()
                .findFirst();
    }

    private AutoScalingGroup require() {
        return find().orElseThrow(() -> new Failure.Terminal("read Auto Scaling group " + group, "it doesn't exist",
                "Correct its name in the configuration, or deploy the cluster's stack again"));
    }

    @Override
    public Size size() {
        AutoScalingGroup found = require();
        return new Size(found.desiredCapacity(), found.maxSize());
    }

    @Override
    public void want(int instances) {
        AwsCalls.write("set the desired capacity of " + group + " to " + instances,
                () -> autoScaling.setDesiredCapacity(
                        r -> r.autoScalingGroupName(group).desiredCapacity(instances).honorCooldown(false)));
    }

    @Override
    public void suspendTermination() {
        AwsCalls.write("keep " + group + " from terminating instances",
                () -> autoScaling.suspendProcesses(r -> r.autoScalingGroupName(group).scalingProcesses(ENDING)));
    }

    @Override
    public void resumeTermination() {
        AwsCalls.write("let " + group + " terminate instances again",
                () -> autoScaling.resumeProcesses(r -> r.autoScalingGroupName(group).scalingProcesses(ENDING)));
    }

    @Override
    public Seen read() {
        AutoScalingGroup found = require();
        return new Seen(found.desiredCapacity(), found.instances()
                .stream()
                .map(it -> new Instance(it.instanceId(), it.availabilityZone(), lifecycle(it.lifecycleStateAsString()),
                        "Healthy".equalsIgnoreCase(it.healthStatus()), Optional.empty()))
                .toList());
    }

    static Lifecycle lifecycle(String state) {
        return switch (state) {
            case "Pending", "Pending:Proceed" -> Lifecycle.PENDING;
            case "Pending:Wait" -> Lifecycle.LAUNCHING;
            case "InService" -> Lifecycle.IN_SERVICE;
            case "Terminating:Wait" -> Lifecycle.TERMINATING;
            case "Terminating", "Terminating:Proceed", "Terminating:Retained", "Terminated", "Detaching", "Detached" ->
                Lifecycle.LEAVING;
            // Standby, warm pools and unknown states: no hook holds the instance.
            default -> Lifecycle.ASIDE;
        };
    }

    /**
     * {@inheritDoc} A running activity names its instance only in its description.
     *
     * @see <a href=
     * "https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_DescribeScalingActivities.html">DescribeScalingActivities</a>
     */
    @Override
    public Map<String, Instant> heldSince() {
        Map<String, Instant> since = new HashMap<>();
        for (Activity activity : AwsCalls
                .read("read the activities of Auto Scaling group " + group,
                        () -> autoScaling.describeScalingActivities(r -> r.autoScalingGroupName(group)))
                .activities()) {
            if (activity.endTime() == null) {
                Matcher instance = INSTANCE.matcher(activity.description());
                if (instance.find()) {
                    since.merge(instance.group(), activity.startTime(),
                            (one, other) -> one.isAfter(other) ? one : other);
                }
            }
        }
        return since;
    }

    /**
     * @see <a href=
     * "https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_RecordLifecycleActionHeartbeat.html">RecordLifecycleActionHeartbeat</a>
     */
    @Override
    public void heartbeat(String hook, String instance) {
        whileHeld("let " + hook + " hold " + instance + " on", () -> autoScaling.recordLifecycleActionHeartbeat(
                r -> r.autoScalingGroupName(group).lifecycleHookName(hook).instanceId(instance)));
    }

    /**
     * @see <a href=
     * "https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_CompleteLifecycleAction.html">CompleteLifecycleAction</a>
     */
    @Override
    public void complete(String hook, String instance, boolean goOn) {
        whileHeld("let " + hook + " release " + instance,
                () -> autoScaling.completeLifecycleAction(r -> r.autoScalingGroupName(group)
                        .lifecycleHookName(hook)
                        .instanceId(instance)
                        .lifecycleActionResult(goOn ? "CONTINUE" : "ABANDON")));
    }

    /** The hook may have ended in the meantime. */
    private static void whileHeld(String tried, Supplier<?> call) {
        AwsCalls.writeUnless(tried,
                e -> e.awsErrorDetails().errorMessage().startsWith("No active Lifecycle Action found"), call);
    }
}
