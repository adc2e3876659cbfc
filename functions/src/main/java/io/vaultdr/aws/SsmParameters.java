package io.vaultdr.aws;

import io.vaultdr.failover.DeployedStage;
import io.vaultdr.runtime.VaultSettings.Stage;

import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.Parameter;
import software.amazon.awssdk.services.ssm.model.ParameterNotFoundException;

import java.util.Arrays;
import java.util.Optional;

/** Reads parameters of Systems Manager. */
public final class SsmParameters {
    private SsmParameters() {}

    /** The stage in the parameter {@code name}; empty if there is none. */
    public static Optional<DeployedStage> deployedStage(SsmClient client, String name) {
        Optional<Parameter> parameter = AwsCalls.find("read parameter " + name, ParameterNotFoundException.class,
                () -> client.getParameter(request -> request.name(name)).parameter());
        return parameter.flatMap(found -> Arrays.stream(Stage.values())
                .filter(stage -> stage.name().equalsIgnoreCase(found.value()))
                .findFirst()
                .map(stage -> new DeployedStage(stage, found.lastModifiedDate())));
    }
}
