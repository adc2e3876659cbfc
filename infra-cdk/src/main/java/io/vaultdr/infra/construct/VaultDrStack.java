package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Config;

import software.amazon.awscdk.App;
import software.amazon.awscdk.DefaultStackSynthesizer;
import software.amazon.awscdk.Environment;
import software.amazon.awscdk.PermissionsBoundary;
import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.Stack;
import software.amazon.awscdk.StackProps;
import software.amazon.awscdk.Tags;
import software.amazon.awscdk.services.logs.LogGroup;
import software.amazon.awscdk.services.logs.RetentionDays;
import software.amazon.awscdk.services.ssm.ParameterTier;
import software.amazon.awscdk.services.ssm.StringParameter;
import software.constructs.Construct;

import java.nio.file.Path;
import java.util.List;

/**
 * A stack in one region, with the tags and the permissions boundary of the configuration. It has no termination
 * protection, so that a first deployment that failed can be deleted and repeated. Resources with data outlive their
 * stack (docs/adr/0031).
 */
public abstract class VaultDrStack extends Stack {
    /** The most characters that a parameter of the standard tier holds. */
    public static final int STANDARD_PARAMETER = 4_096;

    /** What all stacks of one configuration share; {@code zip} holds the functions' code. */
    public record Synthesis(App app, Config config, Path zip) {}

    public final Synthesis synthesis;

    // The CDK adds itself to its parent, and takes tags, while it is constructed.
    @SuppressWarnings("this-escape")
    protected VaultDrStack(Synthesis synthesis, String name, String account, String region, String description) {
        super(synthesis.app(), name,
                StackProps.builder()
                        .stackName(name)
                        .description(description)
                        .env(Environment.builder().account(account).region(region).build())
                        .permissionsBoundary(
                                synthesis.config().boundary(account).map(PermissionsBoundary::fromArn).orElse(null))
                        .analyticsReporting(false)
                        .synthesizer(
                                DefaultStackSynthesizer.Builder.create().generateBootstrapVersionRule(false).build())
                        .build());
        this.synthesis = synthesis;
        synthesis.config().tags().forEach((key, value) -> Tags.of(this).add(key, value));
        Tags.of(this).add("vault-dr", synthesis.config().prefix());
    }

    /** Makes an SSM parameter that nodes or functions read, in the tier that its length needs. */
    public static void parameter(Construct scope, String id, String name, String value) {
        StringParameter.Builder.create(scope, id)
                .parameterName(name)
                .stringValue(value)
                .tier(value.length() > STANDARD_PARAMETER ? ParameterTier.ADVANCED : ParameterTier.STANDARD)
                .build();
    }

    /** Makes a log that is kept for three months, and is deleted with its stack. */
    public static LogGroup log(Construct scope, String name) {
        return LogGroup.Builder.create(scope, "Log")
                .logGroupName(name)
                .retention(RetentionDays.THREE_MONTHS)
                .removalPolicy(RemovalPolicy.DESTROY)
                .build();
    }

    /**
     * The zone of isolated networks, by its id. Without this, {@code cdk} would ask AWS for the names of the account's
     * zones, which needs credentials, and then refuse the id.
     */
    @Override
    public List<String> getAvailabilityZones() {
        return List.of(IsolatedNetwork.zone(getRegion()));
    }
}
