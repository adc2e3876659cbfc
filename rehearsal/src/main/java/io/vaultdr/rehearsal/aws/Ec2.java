package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Gateway.element;

import io.vaultdr.rehearsal.aws.Gateway.Message;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * EC2's DescribeInstances, by which servers find each other: the running instances of a region that carry a tag, with
 * their addresses. Other operations and filters are refused.
 */
record Ec2(Groups groups) implements Gateway.Service {
    @Override
    public Message answer(Call call, String body) {
        Map<String, String> form = Gateway.query(body);
        if (!form.getOrDefault("Action", "").equals("DescribeInstances")) {
            throw new Refused(400, "InvalidAction", form.get("Action") + " isn't simulated");
        }
        List<Instance> found = groups.running().stream().filter(it -> it.region().equals(call.region())).toList();
        for (int i = 1; form.containsKey("Filter." + i + ".Name"); i++) {
            String filter = "Filter." + i + ".";
            String name = form.getOrDefault(filter + "Name", "");
            if (!name.startsWith("tag:") && !name.equals("instance-state-name")) {
                throw new Refused(400, "InvalidParameterValue", "the filter " + name + " isn't simulated");
            }
            List<String> values = Gateway.members(form, filter + "Value");
            found = found.stream()
                    .filter(it -> values
                            .contains(name.startsWith("tag:") ? it.tags().get(name.substring(4)) : "running"))
                    .toList();
        }
        String reservations = found.stream()
                .map(it -> "<item>" + element("reservationId", "r-" + it.id().substring(2)) + "<instancesSet><item>"
                        + instance(it) + "</item></instancesSet></item>")
                .collect(Collectors.joining());
        return Gateway.xml(200, "<DescribeInstancesResponse xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\">"
                + "<reservationSet>" + reservations + "</reservationSet></DescribeInstancesResponse>");
    }

    private static String instance(Instance instance) {
        String address = element("privateIpAddress", instance.address().getHostAddress());
        String tags = instance.tags()
                .entrySet()
                .stream()
                .map(tag -> "<item>" + element("key", tag.getKey()) + element("value", tag.getValue()) + "</item>")
                .collect(Collectors.joining());
        return element("instanceId", instance.id())
                + "<instanceState><code>16</code><name>running</name></instanceState>" + address + "<placement>"
                + element("availabilityZone", instance.zone()) + "</placement><networkInterfaceSet><item>" + address
                + "</item></networkInterfaceSet><tagSet>" + tags + "</tagSet>";
    }
}
