package io.vaultdr.aws;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.vaultdr.healing.Mark;
import io.vaultdr.healing.Marks;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;

import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterNotFoundException;
import software.amazon.awssdk.services.ssm.model.ParameterType;

import java.util.List;

/** Marks as JSON in an SSM parameter of each region. No stack owns it, so no deployment takes a mark back. */
record SsmMarks(AwsClients aws, VaultSettings vault) implements Marks {
    @Override
    public List<Mark> read(Side side) {
        String tried = "read parameter " + name() + " in " + vault.cluster(side).region();
        String json = AwsCalls
                .find(tried, ParameterNotFoundException.class,
                        () -> ssm(side).getParameter(it -> it.name(name())).parameter().value())
                .orElse("[]");
        try {
            return List.of(Json.MAPPER.readValue(json, Mark[].class));
        } catch (JsonProcessingException e) {
            throw new Failure.Terminal(tried, "it isn't a list of marks",
                    "Somebody changed it by hand. Restore its previous version", e);
        }
    }

    @Override
    public void write(Side side, List<Mark> marks) {
        AwsCalls.write("write parameter " + name() + " in " + vault.cluster(side).region(),
                () -> ssm(side).putParameter(it -> it.name(name())
                        .type(ParameterType.STRING)
                        .overwrite(true)
                        .value(Json.MAPPER.valueToTree(marks).toString())));
    }

    private SsmClient ssm(Side side) {
        return aws.ssm(vault.cluster(side).region());
    }

    private String name() {
        return vault.activeActive().orElseThrow().marks();
    }
}
