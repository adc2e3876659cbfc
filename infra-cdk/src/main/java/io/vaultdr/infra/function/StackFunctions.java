package io.vaultdr.infra.function;

import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.construct.IsolatedNetwork;
import io.vaultdr.infra.construct.Networks;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.construct.VaultStack;

import software.amazon.awscdk.services.ec2.SubnetSelection;
import software.amazon.awscdk.services.ec2.SubnetType;
import software.amazon.awscdk.services.lambda.LayerVersion;
import software.amazon.awscdk.services.sqs.Queue;
import software.constructs.Construct;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Deploys functions into one stack. They share settings, the topic that pages, and the queue for failed events. */
public final class StackFunctions {
    final Path zip;
    final PagingTopic pages;
    final Queue undelivered;
    final LayerVersion settings;
    private final Networks networks;

    /**
     * Functions of several vaults.
     *
     * @param settings the files that the functions read
     * @param queue the name of the queue
     */
    public StackFunctions(VaultDrStack stack, PagingTopic pages, String queue, Map<String, String> settings) {
        this.zip = stack.synthesis.zip();
        this.pages = pages;
        this.undelivered = pages.undelivered(stack, queue);
        this.settings = SettingsLayer.create(stack, settings);
        this.networks = new Networks(stack);
    }

    /**
     * Functions of one vault.
     *
     * @param purpose the end of the queue's name: {@code undelivered-PURPOSE}
     * @param more settings beside those of the vault
     */
    public StackFunctions(VaultStack stack, PagingTopic pages, String purpose, Object... more) {
        this(stack, pages, stack.names.of("undelivered-" + purpose),
                SettingsLayer.files(stack.vault, pages.arn(),
                        Stream.of(Stream.of(more), Stream.of(stack.vault.snapshots().keep()),
                                stack.vault.proving().map(_ -> VaultSettingsMaker.proof(stack.vault)).stream())
                                .flatMap(it -> it)
                                .toArray()));
    }

    public VaultDrFunction deploy(Construct scope, FunctionSpec function) {
        return new VaultDrFunction(scope, function, this, function.network()
                .map(network -> new VaultDrFunction.Place(networks.vpc(network), networks.subnets(network))));
    }

    /** Deploys a function into a network without a way out. */
    public VaultDrFunction deploy(Construct scope, FunctionSpec function, IsolatedNetwork network) {
        return new VaultDrFunction(scope, function, this, Optional.of(new VaultDrFunction.Place(network.vpc(),
                SubnetSelection.builder().subnetType(SubnetType.PRIVATE_ISOLATED).build())));
    }
}
