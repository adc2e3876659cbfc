package io.vaultdr.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

@Command(
    name = "recover",
    header = "Brings an active-active cluster back after it has lost two regions.",
    description = {
            "Finds the node with the most data, says what may be missing, and asks you. Then all other nodes are fenced."
                    + " The survivor saves a copy of its data and serves alone, and the cluster grows to all its voters.",
            "",
            "Make sure first that the other regions are down, and not only cut off from you:"
                    + " docs/runbooks/regions.md#no-quorum. If the command is interrupted, run it again."})
final class RecoverCommand extends VaultCommand {
    @Parameters(paramLabel = "VAULT", description = VAULT)
    private String vault = "";

    @Option(
        names = "--by",
        paramLabel = "NAME",
        description = "Your name, which the incident shows. Default: your user name")
    private String by = System.getProperty("user.name", "");

    @Option(names = "--yes", description = "Don't ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
        Vault found = find(vault);
        if (found.activeActive().isEmpty()) {
            throw new UsageError(vault + " isn't active-active. Use 'failover' or 'restore'");
        }
        say("Asking all regions for a leader.");
        RegionChoice choice = RegionChoice.of(found);
        if (choice.led()) {
            say(choice.region() + " reaches a leader, so there is nothing to recover. See: vault-dr status " + vault);
            return ExitCode.NO;
        }
        JsonNode plan = ask(choice, "read", Map.of("by", by));
        if (!plan.has("survivor")) {
            return ExitCode.NO;
        }
        if (!yes && !confirmed("All other nodes are removed from the cluster.", vault, "--yes")) {
            throw new UsageError("not confirmed; nothing was done");
        }
        say("Recovering. This waits until the lost nodes must have stopped serving, which can take some minutes.");
        if (!ask(choice, "operate", Map.of("by", by, "survivor", plan.get("survivor"))).path("result")
                .asText()
                .equals("DONE")) {
            return ExitCode.NO;
        }
        say("Taking a snapshot.");
        Map<String, Object> event = Event.asking(Map.of());
        event.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        JsonNode taken = choice.function("take-snapshot").invoke("live", Json.MAPPER.valueToTree(event), true);
        say("Snapshot " + taken.path("id").asText() + " is stored.");
        return ExitCode.OK;
    }

    private JsonNode ask(RegionChoice choice, String alias, Map<String, ?> request) {
        JsonNode answer = choice.function("recover").invoke(alias, Event.json(request), !alias.equals("read"));
        say(answer.path("message").asText());
        return answer;
    }
}
