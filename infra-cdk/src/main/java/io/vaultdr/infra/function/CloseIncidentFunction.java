package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.util.stream.Stream;

/** The last step of a failover: closes the incident by what its steps did, and pages. */
final class CloseIncidentFunction extends FunctionSpec {
    CloseIncidentFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "close-incident", "Closes the incident");
        may(Permissions.changeLedger(names, region), Permissions.page(names, region));
        Stream.of(vault.drCluster(), vault.home())
                .forEach(cluster -> cluster.autoScalingGroup()
                        .ifPresent(group -> may(cluster.region(),
                                Permissions.group(names, cluster.region(), group, "autoscaling:ResumeProcesses"))));
    }
}
