package io.vaultdr.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.ValueFormat;
import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.rehearsal.LocalInvocation;
import io.vaultdr.runtime.Json;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

@Command(
    name = "invoke",
    header = "Runs one function, on this machine or on AWS.",
    description = {
            "On this machine the function runs against simulated AWS services, with the permissions and tables of your"
                    + " configuration, and without Vault servers. With --aws it runs the deployed function.",
            "",
            "vault-dr invoke freshness-check",
            "vault-dr invoke control my-event.json --alias read",
            "vault-dr invoke take-snapshot --aws   (takes a snapshot now)"},
    exitCodeList = {
            "0:the function answered",
            "1:the function failed on this machine",
            "2:there is no such function, event or configuration",
            "3:AWS or the deployed function failed"})
final class InvokeCommand extends BaseCommand {
    @Parameters(
        index = "0",
        paramLabel = "FUNCTION",
        description = "The end of its name, such as take-snapshot, judge, control or probe.")
    private String function = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "EVENT",
        description = "A file with the event as JSON. Default: events/FUNCTION.json, with the current time")
    private @Nullable Path event;

    @Option(names = "--aws", description = "Run the deployed function. What it changes is real.")
    private boolean aws;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "The configuration. Default: vault-dr.yaml, or without --aws an example")
    private @Nullable Path config;

    @Option(names = "--vault", paramLabel = "VAULT", description = "The vault, if the configuration has several.")
    private @Nullable String vault;

    @Option(
        names = "--region",
        paramLabel = "REGION",
        converter = RegionName.class,
        description = "Where the function runs, if it runs in several regions. Default: the home region")
    private @Nullable String region;

    @Option(
        names = "--alias",
        paramLabel = "ALIAS",
        description = "The function's alias. Default: live; for control, which also has operate, read")
    private @Nullable String alias;

    @Override
    public Integer call() throws IOException {
        Path usual = Path.of("vault-dr.yaml");
        Path file = config != null ? config
                : aws || Files.exists(usual) ? usual
                : ROOT.resolve("infra-cdk/examples/automatic.yaml");
        Config read = read(file);
        FunctionSpec found = function(read);
        JsonNode json = event();
        String by = alias == null ? found.readAlias() : alias;
        if (aws) {
            say(new LambdaFunction(found.name(), found.region()).invoke(by, json, true).toString());
            return ExitCode.OK;
        }
        return new LocalInvocation(ROOT, FUNCTIONS_ZIP, read).run(found.region(), found.name(), by, json.toString())
                ? ExitCode.OK
                : ExitCode.NO;
    }

    private FunctionSpec function(Config read) {
        List<Config.Vault> vaults = vault == null ? read.vaults() : List.of(find(read, vault));
        if (vaults.size() > 1 && !function.equals(Functions.PROBE)) {
            throw new UsageError(read.file() + " has several vaults: choose one with --vault");
        }
        List<FunctionSpec> all = vaults.stream().flatMap(it -> Functions.all(read, it).stream()).toList();
        String home = vaults.getFirst().home().region();
        return all.stream()
                .filter(it -> it.purpose().equals(function) && (region == null || it.region().equals(region)))
                .min(Comparator.comparing(it -> !it.region().equals(home)))
                .orElseThrow(() -> new UsageError(function + (region == null ? "" : " in " + region) + ": the stage "
                        + ValueFormat.written(vaults.getFirst().stage()) + " has no such function, expected "
                        + all.stream().map(FunctionSpec::purpose).distinct().collect(Collectors.joining(", "))
                        + "; choose another vault with --vault and --config"));
    }

    private JsonNode event() {
        Path file = event == null ? ROOT.resolve("events/" + function + ".json") : event;
        if (!Files.isRegularFile(file)) {
            throw new UsageError(file + ": no such file, expected an event as JSON; events/ has one for each function");
        }
        try {
            JsonNode read = Json.MAPPER.readTree(Files.readString(file));
            // Snapshots are named by the event's time.
            return event == null && read instanceof ObjectNode example && example.has("time")
                    ? example.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
                    : read;
        } catch (JsonProcessingException e) {
            throw new UsageError(file + " isn't JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new UsageError(file + " can't be read: " + e.getMessage());
        }
    }
}
