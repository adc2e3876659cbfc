package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Trees.text;
import static io.vaultdr.rehearsal.aws.Trees.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.rehearsal.aws.Gateway.Message;
import io.vaultdr.rehearsal.aws.Machines.CommandResult;
import io.vaultdr.runtime.Json;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Systems Manager's Run Command: runs the commands of the templates' documents on {@link Machines}. */
final class RunCommand {
    private final Groups groups;
    private final Machines machines;
    private final Map<String, JsonNode> documents;
    private final Consumer<AwsEvent> events;

    /** Command id → instance → how its run ended; empty while it runs. */
    private final Map<String, Map<String, Optional<CommandResult>>> commands = new ConcurrentHashMap<>();

    /** Knows {@code documents}: region/name → content. */
    RunCommand(Groups groups, Machines machines, Map<String, JsonNode> documents, Consumer<AwsEvent> events) {
        this.groups = groups;
        this.machines = machines;
        this.documents = documents;
        this.events = events;
    }

    /** Answers these services' calls at {@code gateway}. */
    void join(Gateway gateway) {
        gateway.answer("ssm", "SendCommand", (call, body) -> send(call, Trees.parse(body)));
        gateway.answer("ssm", "ListCommandInvocations", (_, body) -> {
            ObjectNode answer = Json.MAPPER.createObjectNode();
            answer.putArray("CommandInvocations").addAll(invocations(Trees.parse(body)));
            return Gateway.json(answer);
        });
        gateway.answer("ssm", "GetCommandInvocation",
                (call, body) -> invocations(Trees.parse(body)).stream()
                        .filter(it -> it.path("InstanceId").equals(Trees.parse(body).path("InstanceId")))
                        .findFirst()
                        .map(Gateway::json)
                        .orElseGet(() -> Gateway.failure(call, 400, "InvocationDoesNotExist", "no such invocation")));
    }

    private Message send(Call call, JsonNode request) {
        String document = request.path("DocumentName").asText();
        JsonNode content = documents.get(call.region() + "/" + document);
        if (content == null) {
            throw new Refused(400, "InvalidDocument", "no document " + document + " in " + call.region());
        }
        Set<String> instances = new TreeSet<>(texts(request.path("InstanceIds")));
        for (JsonNode target : request.path("Targets")) {
            String key = target.path("Key").asText();
            if (!key.startsWith("tag:")) {
                throw new Refused(400, "InvalidTarget", "expected tag:…, got " + key);
            }
            Set<String> values = new HashSet<>(texts(target.path("Values")));
            groups.running()
                    .stream()
                    .filter(it -> it.region().equals(call.region()) && values.contains(it.tags().get(key.substring(4))))
                    .forEach(it -> instances.add(it.id()));
        }
        String id = UUID.randomUUID().toString();
        Map<String, Optional<CommandResult>> runs = new ConcurrentSkipListMap<>();
        instances.forEach(instance -> runs.put(instance, Optional.empty()));
        commands.put(id, runs);
        for (String instance : instances) {
            Thread.ofVirtual().start(() -> {
                CommandResult result = run(instance, content);
                runs.put(instance, Optional.of(result));
                events.accept(new AwsEvent.CommandRun(document, instance, result.exitCode()));
            });
        }
        ObjectNode answer = Json.MAPPER.createObjectNode();
        answer.putObject("Command")
                .put("CommandId", id)
                .put("DocumentName", document)
                .put("Status", "Pending")
                .put("TargetCount", instances.size());
        return Gateway.json(answer);
    }

    /** Our documents have one step and no parameters. */
    private CommandResult run(String instance, JsonNode content) {
        JsonNode steps = content.path("mainSteps");
        if (steps.size() != 1 || content.has("parameters")
                || !text(steps.path(0), "action").equals("aws:runShellScript")) {
            return new CommandResult(1, "", "only one step aws:runShellScript without parameters is simulated");
        }
        JsonNode inputs = steps.path(0).path("inputs");
        return machines.run(instance, texts(inputs.path("runCommand")),
                Duration.ofSeconds(inputs.path("timeoutSeconds").asLong(3600)));
    }

    private List<ObjectNode> invocations(JsonNode request) {
        String id = request.path("CommandId").asText();
        List<ObjectNode> all = new ArrayList<>();
        commands.getOrDefault(id, Map.of()).forEach((instance, run) -> {
            CommandResult result = run.orElse(new CommandResult(-1, "", ""));
            String status = run.isEmpty() ? "InProgress" : result.exitCode() == 0 ? "Success" : "Failed";
            all.add(Json.MAPPER.createObjectNode()
                    .put("CommandId", id)
                    .put("InstanceId", instance)
                    .put("Status", status)
                    .put("StatusDetails", status)
                    .put("ResponseCode", result.exitCode())
                    .put("StandardOutputContent", result.stdout())
                    .put("StandardErrorContent", result.stderr()));
        });
        return all;
    }
}
