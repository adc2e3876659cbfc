package io.vaultdr.rehearsal;

import io.vaultdr.infra.VaultDrApp;
import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.aws.AwsEvent;
import io.vaultdr.rehearsal.aws.Machines;
import io.vaultdr.rehearsal.aws.SimulatedAws;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs one function on an event, in a simulated AWS that is deleted afterwards. The templates of the configuration are
 * applied, but schedules don't run, and there are no Vault servers.
 *
 * @param root the project's folder
 * @param functionsZip the zip that Maven built
 */
public record LocalInvocation(Path root, Path functionsZip, Config config) {
    /**
     * Runs a function of the configuration. Its answer goes to standard output, its log and missing permissions to
     * standard error.
     *
     * @param event the event's JSON
     * @return whether the function answered without an error
     */
    public boolean run(String region, String function, String alias, String event) throws IOException {
        Path scratch = Files.createTempDirectory("vault-dr-invoke");
        try (var processes = new ChildProcesses(scratch);
                var aws = new SimulatedAws(new SimulatedAws.Setup(root, scratch, Slots.DEFAULT_LENGTH, processes::start,
                        LocalInvocation::print))) {
            Path assembly = scratch.resolve("cdk.out");
            VaultDrApp.synth(inThisAccount(), functionsZip, assembly);
            createZones(aws, assembly);
            aws.apply(assembly, Map.of(), new Machines() {});
            addGroups(aws);
            SimulatedAws.Result result = aws.invoke(region, function, alias, event);
            System.out.println(result.payload());
            return result.error().isEmpty();
        }
    }

    /** The same configuration in the only account that exists here. */
    private Config inThisAccount() {
        return new Config(config.file(), config.prefix(), Optional.of(VaultConfig.ACCOUNT), config.tags(),
                config.permissionsBoundary(), config.egress(), config.vantages(), config.vaults());
    }

    /** Makes the hosted zones, which users bring, and puts their ids into the templates. */
    private void createZones(SimulatedAws aws, Path assembly) throws IOException {
        Map<String, String> ids = new HashMap<>();
        for (Config.Vault vault : config.vaults()) {
            // The zone of the top-level domain can hold every name.
            vault.traffic()
                    .ifPresent(it -> ids.computeIfAbsent(it.zone(),
                            _ -> aws.createHostedZone(it.name().replaceFirst(".*\\.", ""))));
        }
        try (Stream<Path> files = Files.list(assembly)) {
            for (Path file : files.filter(it -> it.toString().endsWith(".template.json")).toList()) {
                String template = Files.readString(file);
                for (var id : ids.entrySet()) {
                    template = template.replace(id.getKey(), id.getValue());
                }
                Files.writeString(file, template);
            }
        }
    }

    /** Adds the groups that users bring, without instances. */
    private void addGroups(SimulatedAws aws) {
        for (Config.Vault vault : config.vaults()) {
            Stream.concat(Stream.of(vault.home()), vault.dr().stream())
                    .filter(cluster -> cluster.made().isEmpty())
                    .forEach(cluster -> cluster.autoScalingGroup()
                            .ifPresent(
                                    name -> aws.addGroup(cluster.region(), name, 0, VaultServers.DR_NODES, Map.of())));
        }
    }

    private static void print(AwsEvent event) {
        switch (event) {
            case AwsEvent.CallDenied denied -> System.err
                    .println(denied.function() + " isn't granted " + denied.action() + " on " + denied.resource());
            case AwsEvent.Logged log -> System.err.println(log.line());
            default -> {}
        }
    }
}
