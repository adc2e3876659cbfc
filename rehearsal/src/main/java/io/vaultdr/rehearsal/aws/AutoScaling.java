package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Gateway.element;

import io.vaultdr.rehearsal.aws.Gateway.Message;

import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Auto Scaling's API in front of {@link Groups}. Operations that aren't known here are refused. */
record AutoScaling(Groups groups, Consumer<AwsEvent> events) implements Gateway.Service {
    @Override
    public Message answer(Call call, String body) {
        Map<String, String> form = Gateway.query(body);
        String operation = form.getOrDefault("Action", call.operation());
        String result = "<" + operation + "Result>" + result(call.region(), operation, form) + "</" + operation
                + "Result>";
        return Gateway.xml(200, "<" + operation + "Response>" + result + "</" + operation + "Response>");
    }

    private String result(String region, String operation, Map<String, String> form) {
        String name = form.getOrDefault("AutoScalingGroupName", "");
        String hook = form.getOrDefault("LifecycleHookName", "");
        String instance = form.getOrDefault("InstanceId", "");
        switch (operation) {
            case "DescribeAutoScalingGroups" -> {
                return members("AutoScalingGroups",
                        Gateway.members(form, "AutoScalingGroupNames.member")
                                .stream()
                                .flatMap(it -> groups.view(region, it).stream()),
                        AutoScaling::group);
            }
            case "DescribeScalingActivities" -> {
                return members("Activities",
                        groups.view(region, name)
                                .stream()
                                .flatMap(it -> it.instances().stream())
                                .filter(it -> it.state() != Groups.State.IN_SERVICE),
                        AutoScaling::activity);
            }
            case "SetDesiredCapacity", "UpdateAutoScalingGroup" -> {
                int wanted = Integer.parseInt(form.getOrDefault("DesiredCapacity", ""));
                groups.capacity(region, name, wanted);
                events.accept(new AwsEvent.CapacityChanged(name, wanted));
            }
            case "SuspendProcesses", "ResumeProcesses" -> groups.suspend(region, name,
                    Gateway.members(form, "ScalingProcesses.member"), operation.equals("SuspendProcesses"));
            case "CompleteLifecycleAction" -> groups.complete(region, name, hook, instance,
                    form.getOrDefault("LifecycleActionResult", "").equals("CONTINUE"));
            case "RecordLifecycleActionHeartbeat" -> groups.heartbeat(region, name, hook, instance);
            case "TerminateInstanceInAutoScalingGroup" -> groups.terminate(region, instance,
                    Boolean.parseBoolean(form.getOrDefault("ShouldDecrementDesiredCapacity", "")));
            case "StartInstanceRefresh" -> {
                return element("InstanceRefreshId", groups.refresh(region, name));
            }
            case "DescribeInstanceRefreshes" -> {
                return members("InstanceRefreshes", groups.newestRefresh(region, name).stream(),
                        it -> element("InstanceRefreshId", it.id()) + element("AutoScalingGroupName", name)
                                + element("Status", it.status()) + element("StatusReason", it.reason()));
            }
            default -> throw Refused.invalid(operation + " isn't simulated");
        }
        return "";
    }

    /** An activity that goes on: a launch until the instance is in service, or an end until it is gone. */
    private static String activity(Groups.InstanceView view) {
        String what = view.state().counts() ? "Launching a new EC2 instance: " : "Terminating EC2 instance: ";
        return element("ActivityId", UUID.randomUUID()) + element("AutoScalingGroupName", view.instance().group())
                + element("Description", what + view.instance().id()) + element("Cause", "the rehearsal's group")
                + element("StartTime", view.since()) + element("StatusCode", "MidLifecycleAction")
                + element("Progress", 50);
    }

    private static String group(Groups.View view) {
        GroupSpec spec = view.spec();
        return element("AutoScalingGroupName", spec.name()) + element("MinSize", spec.min())
                + element("MaxSize", spec.max()) + element("DesiredCapacity", view.desired())
                + members("AvailabilityZones", spec.zones().stream(), Gateway::escape)
                + members("TargetGroupARNs", spec.targetGroups().stream(), Gateway::escape)
                + members("Instances", view.instances().stream(), it -> element("InstanceId", it.instance().id())
                        + element("AvailabilityZone", it.instance().zone()) + element("LifecycleState", it.state())
                        + element("HealthStatus", it.healthy() ? "Healthy" : "Unhealthy")
                        + element("ProtectedFromScaleIn", false))
                + members("SuspendedProcesses", view.suspended().stream().sorted(), it -> element("ProcessName", it));
    }

    private static <T> String members(String name, Stream<T> all, Function<T, String> xml) {
        return "<" + name + ">" + all.map(it -> "<member>" + xml.apply(it) + "</member>").collect(Collectors.joining())
                + "</" + name + ">";
    }
}
