package io.vaultdr.aws;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.vaultdr.model.Failure;
import io.vaultdr.promotion.NodeCommands;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.NodeConfiguration;

import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.CommandInvocation;
import software.amazon.awssdk.services.ssm.model.CommandInvocationStatus;
import software.amazon.awssdk.services.ssm.model.GetCommandInvocationResponse;
import software.amazon.awssdk.services.ssm.model.Target;

import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Runs documents with Systems Manager Run Command, on the instances with a tag. Each call may take {@code patience}.
 */
public record SsmCommands(Function<String, SsmClient> clients, Clock clock, Duration patience) implements NodeCommands {
    /** If an instance doesn't take the command within this time, it counts as not reachable. 30 is the minimum. */
    private static final int DELIVERY_SECONDS = 30;

    /** A region that is down must not delay the failover. */
    private static final Duration CALL = Duration.ofMillis(1500);

    /** How long the service may take to find the instances of a tag. */
    private static final Duration APPEAR = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(500);

    /** For a failover. */
    public SsmCommands(Function<String, SsmClient> clients, Clock clock) {
        this(clients, clock, CALL);
    }

    @Override
    public List<Run> run(VaultSettings.Cluster cluster, String document, Duration limit) {
        SsmClient ssm = clients.apply(cluster.region());
        return await(ssm, send(ssm, cluster, document), limit);
    }

    /**
     * Reads a server's configuration, because the API of a blank server doesn't report it. Runs {@code document} on the
     * cluster's instances, and reads its output on one of them.
     *
     * @throws Failure if nothing could be read
     */
    public NodeConfiguration read(VaultSettings.Cluster cluster, String document, Duration limit) {
        SsmClient ssm = clients.apply(cluster.region());
        String command = send(ssm, cluster, document);
        Run run = await(ssm, command, limit).stream()
                .min(Comparator.comparing(Run::result))
                .orElseThrow(() -> unread(document, "no instance has the tag"));
        if (run.result() == Result.UNANSWERED) {
            throw unread(document, run.instance() + ": " + run.detail());
        }
        GetCommandInvocationResponse printed = printed(ssm, command, run.instance());
        if (run.result() == Result.FAILED) {
            throw unread(document, run.instance() + ": " + printed.standardErrorContent().strip());
        }
        try {
            return Json.MAPPER.readValue(printed.standardOutputContent(), NodeConfiguration.class);
        } catch (JsonProcessingException e) {
            throw unread(document, run.instance() + " didn't print JSON");
        }
    }

    /**
     * Runs {@code document} on the cluster's instances, and reads what it prints as JSON. Instances on which it doesn't
     * succeed are left out.
     *
     * @throws Failure when the service doesn't answer
     */
    public <T> List<T> readAll(VaultSettings.Cluster cluster, String document, Duration limit, Class<T> type) {
        SsmClient ssm = clients.apply(cluster.region());
        String command = send(ssm, cluster, document);
        return await(ssm, command, limit).stream().filter(run -> run.result() == Result.SUCCEEDED).map(run -> {
            try {
                return Json.MAPPER.readValue(printed(ssm, command, run.instance()).standardOutputContent(), type);
            } catch (JsonProcessingException e) {
                throw new Failure.Terminal("run " + document, run.instance() + " didn't print JSON",
                        "Look at command " + command + " in Systems Manager", e);
            }
        }).toList();
    }

    private static Failure unread(String document, String seen) {
        return new Failure.Terminal("read the DR server's configuration with " + document, seen,
                "Compare its audit blocks and plugins with home's by hand: docs/runbooks/dr-not-ready.md");
    }

    private GetCommandInvocationResponse printed(SsmClient ssm, String command, String instance) {
        return AwsCalls.read("read the output of command " + command,
                () -> ssm.getCommandInvocation(request -> request.commandId(command)
                        .instanceId(instance)
                        .overrideConfiguration(c -> c.apiCallTimeout(patience))));
    }

    private List<Run> await(SsmClient ssm, String command, Duration limit) {
        Deadline all = new Deadline(clock, clock.instant().plus(limit));
        if (!all.within(APPEAR).await(POLL, () -> !invocations(ssm, command).isEmpty())) {
            return List.of();
        }
        all.await(POLL, () -> invocations(ssm, command).stream().allMatch(it -> over(it.status())));
        return invocations(ssm, command).stream().map(SsmCommands::run).toList();
    }

    private String send(SsmClient ssm, VaultSettings.Cluster cluster, String document) {
        VaultSettings.Tag tag = cluster.instanceTag()
                .orElseThrow(() -> new Failure.Terminal("run " + document,
                        "the configuration of " + cluster.region() + " names no instance tag",
                        "Configure one and deploy again"));
        return AwsCalls.write("run " + document + " in " + cluster.region(),
                "Check whether it ran before you send it again.",
                () -> ssm.sendCommand(request -> request.documentName(document)
                        .targets(List.of(Target.builder().key("tag:" + tag.key()).values(tag.value()).build()))
                        .timeoutSeconds(DELIVERY_SECONDS)
                        .maxConcurrency("100%")
                        .maxErrors("100%")
                        .overrideConfiguration(c -> c.apiCallTimeout(patience))).command().commandId());
    }

    private List<CommandInvocation> invocations(SsmClient ssm, String command) {
        return AwsCalls.write("check command " + command,
                "It was accepted. Check whether it ran before you send it again.",
                () -> ssm
                        .listCommandInvocationsPaginator(request -> request.commandId(command)
                                .overrideConfiguration(c -> c.apiCallTimeout(patience)))
                        .commandInvocations()
                        .stream()
                        .toList());
    }

    private static boolean over(CommandInvocationStatus status) {
        return switch (status) {
            case PENDING, IN_PROGRESS, DELAYED, CANCELLING -> false;
            default -> true;
        };
    }

    private static Run run(CommandInvocation seen) {
        Result result = switch (seen.statusDetails() == null ? "" : seen.statusDetails()) {
            case "Success" -> Result.SUCCEEDED;
            case "Failed", "ExecutionTimedOut", "Execution Timed Out" -> Result.FAILED;
            default -> seen.status() == CommandInvocationStatus.SUCCESS ? Result.SUCCEEDED : Result.UNANSWERED;
        };
        return new Run(seen.instanceId(), result,
                seen.statusDetails() == null ? seen.statusAsString() : seen.statusDetails());
    }
}
