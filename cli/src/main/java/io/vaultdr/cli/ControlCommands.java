package io.vaultdr.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator.Feature;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.ValueFormat;
import io.vaultdr.runtime.Event;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The commands that ask a vault's Control function. {@code status} uses its alias {@code read}, the others {@code
 * operate}, so that IAM can allow one without the other. CloudTrail proves who called; {@code --by} is only shown.
 */
final class ControlCommands {
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(Feature.MINIMIZE_QUOTES, Feature.INDENT_ARRAYS)
            .disable(Feature.WRITE_DOC_START_MARKER, Feature.SPLIT_LINES)
            .build();

    private ControlCommands() {}

    abstract static class ControlCommand extends VaultCommand {
        @Parameters(paramLabel = "VAULT", description = VAULT)
        String vault = "";

        @Option(
            names = "--region",
            paramLabel = "REGION",
            converter = RegionName.class,
            description = "The vault's DR region. With it, no configuration is read.")
        private @Nullable String region;

        @Option(
            names = "--function",
            paramLabel = "NAME",
            description = "The Control function, with --region. Default: vault-dr-VAULT-control")
        private @Nullable String function;

        @Option(names = "--json", description = "Print the function's answer as JSON, on one line.")
        boolean json;

        /** Whether a region was given instead of a configuration. */
        final boolean withoutConfiguration() {
            if (function != null && region == null) {
                throw new UsageError("--function needs --region too: the vault's DR region");
            }
            return region != null;
        }

        private LambdaFunction function() {
            if (withoutConfiguration()) {
                return new LambdaFunction(function == null ? "vault-dr-" + vault + "-control" : function,
                        String.valueOf(region));
            }
            Vault found = find(vault);
            if (found.activeActive().isPresent()) {
                return RegionChoice.of(found).function("heal-control");
            }
            if (!found.probed()) {
                throw new UsageError(vault
                        + " has no failover yet: it begins with the stage observe, and this vault is on the stage "
                        + ValueFormat.written(found.stage()) + ". You can use 'status', 'snapshots' and 'restore'"
                        + " (docs/runbooks/restore-by-hand.md)");
            }
            return LambdaFunction.of(found, "control", found.drCluster().region());
        }

        /** Asks the function, and shows what it answers. */
        final int ask(String alias, Map<String, Object> request) throws JsonProcessingException {
            LambdaFunction control = function();
            JsonNode answer = control.invoke(alias, Event.json(request), !alias.equals("read"));
            out().print(json ? answer + System.lineSeparator()
                    : answer.has("message") ? answer.get("message").asText() + System.lineSeparator()
                    : YAML.writeValueAsString(answer));
            return switch (answer.path("result").asText()) {
                case "DONE" -> ExitCode.OK;
                case "REFUSED" -> ExitCode.NO;
                case "INVALID" -> ExitCode.USAGE;
                default ->
                    throw new UsageError("the answer has no result; is " + control.name() + " a Control function?");
            };
        }
    }

    @Command(
        name = "status",
        header = "Shows the state of a vault.",
        description = {
                "Shows which side serves, what each region sees, what stops a failover, the newest incident and the"
                        + " history. On the stages backup and proven it shows the newest snapshots. It changes nothing.",
                "",
                "With the AWS CLI:",
                "aws lambda invoke --function-name vault-dr-VAULT-control:read --region REGION"
                        + " --cli-binary-format raw-in-base64-out"
                        + " --payload '{\"source\":\"vault-dr\",\"detail\":{\"action\":\"status\"}}' /dev/stdout"})
    static final class Status extends ControlCommand {
        @Override
        public Integer call() throws JsonProcessingException {
            if (withoutConfiguration() || find(vault).probed() || find(vault).activeActive().isPresent()) {
                return ask("read", Map.of("action", "status"));
            }
            List<String> snapshots = new ArrayList<>(List.of("snapshots", vault, "--limit=5", "--config=" + config()));
            if (json) {
                snapshots.add("--json");
            } else {
                say(vault + " is on the stage " + ValueFormat.written(find(vault).stage())
                        + ". It has snapshots, and no failover.");
            }
            return spec().root().commandLine().execute(snapshots.toArray(String[]::new));
        }
    }

    /** A command that changes something, and records who did it and why. Its name is what the function is asked for. */
    abstract static class Operation extends ControlCommand {
        private static final Set<String> EXPLAINED = Set.of("pause", "failover", "returned");

        @Option(
            names = "--by",
            paramLabel = "NAME",
            description = "Your name, which the incident shows. Default: your user name")
        private String by = System.getProperty("user.name", "");

        @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Why, for people who read the incident later. Required by pause, failover and returned.")
        private String reason = "";

        @Override
        public Integer call() throws JsonProcessingException {
            String action = spec().name();
            if (reason.isBlank() && EXPLAINED.contains(action)) {
                throw new UsageError("--reason is missing: say why, for people who read the incident later");
            }
            Map<String, Object> request = new TreeMap<>(Map.of("action", action, "by", by, "reason", reason));
            prepare(request);
            return ask("operate", request);
        }

        /** Adds what only this command sends, or throws a {@link UsageError} to send nothing. */
        void prepare(Map<String, Object> request) {}
    }

    @Command(
        name = "pause",
        header = "Stops automatic failover and healing, for maintenance.",
        description = "The cluster is still watched, but no failover begins until you run resume. An incident that is"
                + " already open goes on.")
    static final class Pause extends Operation {}

    @Command(name = "resume", header = "Ends a pause.", description = "A failover can begin again within a minute.")
    static final class Resume extends Operation {}

    /** An answer to an incident that waits for a person. */
    abstract static class Decision extends Operation {
        @Option(
            names = "--incident",
            paramLabel = "NUMBER",
            description = "The number in the incident's name (payments-7: 7), so that you can't answer another question"
                    + " by mistake. Default: the newest incident")
        private @Nullable Long incident;

        @Override
        void prepare(Map<String, Object> request) {
            if (incident != null) {
                request.put("epoch", incident);
            }
        }
    }

    @Command(
        name = "approve",
        header = "Approves a failover or a healing that waits for you.",
        description = "Run status first: it says why you are asked and what would be lost. You are asked again if more"
                + " would be lost by then.")
    static final class Approve extends Decision {}

    @Command(
        name = "reject",
        header = "Rejects a failover or a healing that waits for you.",
        description = "Nothing is changed. You are asked again after home has served once, or after askAgainAfter.")
    static final class Reject extends Decision {}

    @Command(
        name = "failover",
        header = "Fails over to the DR region now.",
        description = "Writes since the newest snapshot are lost; status says how much that is. The incident records"
                + " what would have stopped an automatic failover.")
    static final class Failover extends Operation {
        @Option(names = "--yes", description = "Don't ask for confirmation.")
        private boolean yes;

        @Override
        void prepare(Map<String, Object> request) {
            if (!yes && !confirmed(
                    "Clients of " + vault + " will use the DR region. Writes since the newest snapshot are lost.",
                    vault, "--yes")) {
                throw new UsageError("not confirmed; nothing was done");
            }
        }
    }

    @Command(
        name = "returned",
        header = "Records that home serves again, after you moved back.",
        description = "It moves nothing: run it after the last step of docs/runbooks/after-failover.md#go-back-home. From"
                + " then on home is watched again, and a failover is possible again.")
    static final class Returned extends Operation {}
}
