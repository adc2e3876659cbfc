package io.vaultdr.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.runtime.Event;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

@Command(
    name = "retention",
    header = "Shows which snapshots will be deleted, and why.",
    description = {
            "The function Retention runs every hour. It deletes what no rule of snapshots.keep wants, in all buckets. It"
                    + " never deletes the newest proven snapshot, or one that is locked.",
            "",
            "With the AWS CLI:",
            "aws lambda invoke --function-name vault-dr-VAULT-retention:live --region REGION"
                    + " --cli-binary-format raw-in-base64-out"
                    + " --payload '{\"source\":\"vault-dr\",\"detail\":{\"dryRun\":true}}' /dev/stdout"},
    exitCodeList = {
            "0:shown, or done",
            "1:frozen, unfinished, another region's turn, or waiting for a bucket that doesn't answer",
            "2:there is no such configuration or vault; nothing was done",
            "3:AWS or the function failed, or the dry run found a bucket that doesn't answer"},
    subcommands = RetentionCommand.Accept.class)
final class RetentionCommand extends VaultCommand {
    @Parameters(paramLabel = "VAULT", arity = "0..1", description = VAULT)
    private String vault = "";

    @Option(names = "--dry-run", description = "Delete nothing. Show what would be deleted, and why.")
    private boolean dryRun;

    @Option(names = "--now", description = "Delete now, instead of within the hour.")
    private boolean now;

    @Mixin
    private Deployed retention = new Deployed();

    /** The deployed function, with the options that both commands have. */
    static final class Deployed {
        @Option(
            names = "--region",
            paramLabel = "REGION",
            converter = RegionName.class,
            description = "Where the function runs. Default: the home region. A copy in another account has a function of"
                    + " its own: give its region, and set AWS_PROFILE to that account.")
        private @Nullable String region;

        @Option(names = "--json", description = "Print the function's answer as JSON, on one line.")
        private boolean json;

        JsonNode ask(Vault vault, Map<String, ?> request, boolean changes) {
            return LambdaFunction.of(vault, "retention", region == null ? vault.home().region() : region)
                    .invoke("live", Event.json(request), changes);
        }
    }

    @Override
    public Integer call() {
        Vault found = find(vault);
        if (dryRun == now) {
            throw new UsageError("expected --dry-run, which deletes nothing, or --now, which deletes");
        }
        JsonNode answer = retention.ask(found, Map.of("dryRun", dryRun), !dryRun);
        if (retention.json) {
            say(answer.toString());
        } else {
            print(answer);
        }
        return answer.path("result").asText().matches("DONE|DRY_RUN") ? ExitCode.OK : ExitCode.NO;
    }

    private void print(JsonNode answer) {
        boolean done = answer.path("result").asText().matches("DONE|UNFINISHED");
        switch (answer.path("result").asText()) {
            case "NOT_SERVING" -> say("The other region serves, so Retention runs there.");
            case "HELD" -> say("Nothing is deleted while something doesn't answer:");
            case "FROZEN" -> {
                say("Frozen: snapshot " + answer.at("/freeze/sample/id").asText()
                        + " has much less data than earlier ones. Nothing is deleted until you have looked.");
                answer.at("/freeze/falls")
                        .forEach(fall -> out().printf("  %s fell from %,d to %,d%n", fall.path("measure").asText(),
                                fall.path("before").asLong(), fall.path("now").asLong()));
                say("If this was meant: vault-dr retention accept " + vault
                        + " --reason TEXT. If not: docs/runbooks/snapshots.md#retention-frozen");
            }
            default ->
                out().printf("%d snapshots: %d %sdeleted, %d %smarked for the archive, %d stray objects %sremoved%n",
                        answer.path("snapshots").asInt(), answer.path("deletedCount").asInt(), done ? "" : "to be ",
                        answer.path("archivedCount").asInt(), done ? "" : "to be ", answer.path("swept").asInt(),
                        done ? "" : "to be ");
        }
        table(Stream.of("deleted", "archived")
                .flatMap(list -> answer.path(list)
                        .valueStream()
                        .map(it -> List.of("  " + (done ? "" : "to be ") + list, it.path("id").asText(),
                                it.path("rule").asText())))
                .toList()).forEach(this::say);
        answer.path("problems").forEach(problem -> say("  " + problem.asText()));
    }

    @Command(
        name = "accept",
        header = "Accepts that snapshots have less data, and deletes old ones again.",
        description = "Retention stops when new snapshots have much less data than earlier ones. Find out why first:"
                + " docs/runbooks/snapshots.md#retention-frozen. After this command the smaller size is the normal one.",
        exitCodeList = {
                "0:accepted; the next run deletes again",
                "1:nothing is frozen",
                "2:there is no such configuration or vault, or no reason",
                "3:AWS or the function failed"})
    static final class Accept extends VaultCommand {
        @Parameters(paramLabel = "VAULT", description = VAULT)
        private String vault = "";

        @Option(names = "--by", paramLabel = "NAME", description = "Your name. Default: your user name")
        private String by = System.getProperty("user.name", "");

        @Option(names = "--reason", paramLabel = "TEXT", description = "Why there is less data.")
        private String reason = "";

        @Mixin
        private Deployed retention = new Deployed();

        @Override
        public Integer call() {
            if (reason.isBlank() || by.isBlank()) {
                throw new UsageError("expected --reason and --by: who accepts it, and why");
            }
            JsonNode answer = retention.ask(find(vault), Map.of("accept", Map.of("by", by, "reason", reason)), true);
            boolean accepted = answer.path("result").asText().equals("ACCEPTED");
            say(retention.json ? answer.toString()
                    : accepted ? "Accepted. The next run deletes again."
                    : "Nothing is frozen; nothing was done.");
            return accepted ? ExitCode.OK : ExitCode.NO;
        }
    }
}
