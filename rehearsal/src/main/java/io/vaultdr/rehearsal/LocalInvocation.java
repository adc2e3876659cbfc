package io.vaultdr.rehearsal;

import io.vaultdr.infra.VaultDrApp;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.ConfigFile;
import io.vaultdr.infra.config.ConfigFile.Loaded;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.aws.AwsEvent;
import io.vaultdr.rehearsal.aws.Machines;
import io.vaultdr.rehearsal.aws.SimulatedAws;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs one function on an event, in a simulated AWS that is deleted afterwards. The templates of the configuration are
 * applied, but schedules don't run, and there are no Vault servers.
 */
public final class LocalInvocation {
    private LocalInvocation() {}

    /**
     * What to run.
     *
     * @param root the project's folder
     * @param functionsZip the zip that Maven built
     * @param event the event's JSON
     */
    public record Options(Path root, Path config, Path functionsZip, String function, String event, String region,
            String alias) {}

    /**
     * Runs the function. Its answer goes to {@code out}, its log and missing permissions to {@code err}.
     *
     * @return 0 when the function answered, 1 when it failed, 2 when there is no such function or the configuration has
     * mistakes
     */
    public static int run(Options options, PrintStream out, PrintStream err) {
        try {
            return switch (ConfigFile.load(options.config)) {
                case Loaded.Bad(var mistakes) -> {
                    mistakes.forEach(err::println);
                    yield 2;
                }
                case Loaded.Good(Config config) -> run(inThisAccount(config), options, out, err);
            };
        } catch (IOException e) {
            throw new UncheckedIOException("invoke " + options.function, e);
        }
    }

    private static int run(Config config, Options options, PrintStream out, PrintStream err) throws IOException {
        Path scratch = Files.createTempDirectory("vault-dr-invoke");
        try (var processes = new ChildProcesses(scratch);
                var aws = new SimulatedAws(new SimulatedAws.Setup(options.root, scratch, Slots.DEFAULT_LENGTH,
                        processes::start, event -> print(event, err)))) {
            Path assembly = scratch.resolve("cdk.out");
            VaultDrApp.synth(config, options.functionsZip, assembly);
            createZones(aws, config, assembly);
            aws.apply(assembly, Map.of(), new Machines() {});
            addGroups(aws, config);
            if (aws.functions()
                    .stream()
                    .noneMatch(it -> it.name().equals(options.function) && it.region().equals(options.region))) {
                err.println(options.function + ": no such function in " + options.region + "; there are "
                        + aws.functions().stream().map(it -> it.name() + " in " + it.region()).toList());
                return 2;
            }
            SimulatedAws.Result result = aws.invoke(options.region, options.function, options.alias, options.event);
            out.println(result.payload());
            return result.error().isPresent() ? 1 : 0;
        }
    }

    /** The same configuration in the only account that exists here. */
    private static Config inThisAccount(Config config) {
        return new Config(config.file(), config.prefix(), Optional.of(VaultConfig.ACCOUNT), config.tags(),
                config.permissionsBoundary(), config.egress(), config.vantages(), config.vaults());
    }

    /** Makes the hosted zones, which users bring, and puts their ids into the templates. */
    private static void createZones(SimulatedAws aws, Config config, Path assembly) throws IOException {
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
    private static void addGroups(SimulatedAws aws, Config config) {
        for (Config.Vault vault : config.vaults()) {
            Stream.concat(Stream.of(vault.home()), vault.dr().stream())
                    .filter(cluster -> cluster.made().isEmpty())
                    .forEach(cluster -> cluster.autoScalingGroup()
                            .ifPresent(
                                    name -> aws.addGroup(cluster.region(), name, 0, VaultServers.DR_NODES, Map.of())));
        }
    }

    private static void print(AwsEvent event, PrintStream err) {
        switch (event) {
            case AwsEvent.CallDenied denied ->
                err.println(denied.function() + " isn't granted " + denied.action() + " on " + denied.resource());
            case AwsEvent.Logged log -> err.println(log.line());
            default -> {}
        }
    }
}
