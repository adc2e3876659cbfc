package io.vaultdr.aws;

import io.vaultdr.drill.DrillGroup;
import io.vaultdr.runtime.VaultSettings;

import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.InstanceInformation;
import software.amazon.awssdk.services.ssm.model.InstanceInformationStringFilter;
import software.amazon.awssdk.services.ssm.model.PingStatus;

import java.net.URI;
import java.util.Comparator;
import java.util.List;

/**
 * A drill's instances. Their Auto Scaling group counts them, and Systems Manager knows their addresses.
 *
 * @param port of the servers' API
 * @see <a href=
 * "https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_DescribeInstanceInformation.html">DescribeInstanceInformation</a>
 */
public record DrillInstances(AutoScalingNodes group, SsmClient ssm, VaultSettings.Tag tag, int port)
        implements DrillGroup {
    @Override
    public void want(int instances) {
        group.want(instances);
    }

    @Override
    public int instances() {
        return group.find().map(it -> it.instances().size()).orElse(0);
    }

    @Override
    public List<URI> nodes() {
        InstanceInformationStringFilter tagged = InstanceInformationStringFilter.builder()
                .key("tag:" + tag.key())
                .values(tag.value())
                .build();
        return AwsCalls
                .read("find the instances with " + tag.key() + "=" + tag.value(),
                        () -> ssm.describeInstanceInformationPaginator(it -> it.filters(List.of(tagged)))
                                .instanceInformationList()
                                .stream()
                                .toList())
                .stream()
                // A terminated instance stays in the list for a while.
                .filter(it -> it.pingStatus() == PingStatus.ONLINE && it.ipAddress() != null)
                .sorted(Comparator.comparing(InstanceInformation::registrationDate,
                        Comparator.nullsLast(Comparator.naturalOrder())))
                .map(it -> URI.create("https://" + it.ipAddress() + ":" + port))
                .toList();
    }
}
