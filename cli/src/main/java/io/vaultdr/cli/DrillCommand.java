package io.vaultdr.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.aws.AwsClients;
import io.vaultdr.drill.DrillReport;
import io.vaultdr.drill.DrillState;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Json;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import software.amazon.awssdk.arns.Arn;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sfn.SfnClient;
import software.amazon.awssdk.services.sfn.model.DescribeExecutionResponse;
import software.amazon.awssdk.services.sfn.model.ExecutionStatus;
import software.amazon.awssdk.services.sfn.model.HistoryEvent;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

@Command(
    name = "drill",
    header = "Practises a failover without moving clients, and measures it.",
    description = {
            "A drill takes a snapshot, restores it in an isolated server, and runs each step of the failover except its"
                    + " last call. It compares the times with your goals and stores a signed report. No drill runs while"
                    + " an incident is open. See docs/drill.md.",
            "",
            "With the AWS CLI:",
            "aws stepfunctions start-execution --region REGION --state-machine-arn"
                    + " arn:aws:states:REGION:ACCOUNT:stateMachine:vault-dr-VAULT-drill --input"
                    + " '{\"requestedBy\":\"YOUR NAME\"}'"},
    exitCodeList = {
            "0:the drill worked, and met both goals",
            "1:the drill missed a goal, or was refused or stopped because of an incident",
            "2:the command can't run as it was typed",
            "3:the drill failed, or AWS failed"},
    subcommands = DrillVerifyCommand.class)
final class DrillCommand extends VaultCommand {
    private static final Duration POLL = Duration.ofSeconds(3);

    /** Longer than the state machine may run. */
    private static final Duration LONGEST = Duration.ofMinutes(190);

    @Parameters(paramLabel = "VAULT", arity = "0..1", description = VAULT)
    private String vault = "";

    @Option(
        names = "--state-machine",
        paramLabel = "ARN",
        description = "The drill's state machine. With it, no configuration is read.")
    private @Nullable String machine;

    @Option(names = "--by", paramLabel = "NAME", description = "Your name, for the report. Default: your user name")
    private String by = System.getProperty("user.name", "");

    @Option(names = "--json", description = "Print only the result, as JSON on one line.")
    private boolean json;

    @Override
    public Integer call() throws JsonProcessingException {
        String arn = machine == null ? stateMachine() : machine;
        String region = region(arn);
        AwsClients aws = AwsAccount.clients();
        SfnClient sfn = aws.stepFunctions(region);
        String execution = start(sfn, arn);
        progress("drill    " + execution);
        DescribeExecutionResponse ended = follow(sfn, execution);
        if (ended.status() != ExecutionStatus.SUCCEEDED) {
            throw new Failure.Terminal("drill " + vault,
                    "its execution ended " + ended.statusAsString() + " and wrote no report",
                    "See " + execution + " and the log of the function drill");
        }
        JsonNode result = Json.MAPPER.readTree(ended.output());
        if (json) {
            say(result.toString());
        } else {
            print(result, aws, region);
        }
        return switch (DrillState.Outcome.valueOf(result.path("outcome").asText())) {
            case MET -> ExitCode.OK;
            case GOALS_MISSED, REFUSED, STOPPED_BY_INCIDENT -> ExitCode.NO;
            case FAILED -> ExitCode.FAILED;
        };
    }

    private String stateMachine() {
        Vault found = find(vault);
        if (found.proving().isEmpty()) {
            throw new UsageError(vault + ": the stage backup has no drills; they begin with the stage proven. You can"
                    + " restore a snapshot by hand: docs/runbooks/restore-by-hand.md");
        }
        Names names = AwsAccount.of(found).names();
        return names.arn("states", found.drillRegion(), "stateMachine:" + names.of("drill"));
    }

    private static String region(String arn) {
        return Arn.tryFromString(arn)
                .flatMap(Arn::region)
                .orElseThrow(() -> new UsageError(arn + ": expected a state machine's ARN with a region"));
    }

    private String start(SfnClient sfn, String arn) {
        // With a name of its own, a repeated request doesn't start a second drill.
        String name = UUID.randomUUID().toString();
        try {
            return sfn.startExecution(
                    request -> request.stateMachineArn(arn).name(name).input(Json.text(Map.of("requestedBy", by))))
                    .executionArn();
        } catch (SdkException e) {
            throw new Failure.Terminal("start a drill with " + arn, String.valueOf(e.getMessage()),
                    "Is the vault deployed on the stage proven or higher, and may you start it?", e);
        }
    }

    private DescribeExecutionResponse follow(SfnClient sfn, String execution) {
        Set<String> shown = new HashSet<>();
        Clock clock = Clock.systemUTC();
        return new Deadline(clock, clock.instant().plus(LONGEST)).poll(POLL, () -> {
            try {
                DescribeExecutionResponse now = sfn.describeExecution(request -> request.executionArn(execution));
                phases(sfn, execution).filter(shown::add).forEach(this::progress);
                return Optional.of(now).filter(it -> it.status() != ExecutionStatus.RUNNING);
            } catch (SdkException e) {
                // The drill goes on without us.
                progress("(no answer from Step Functions: " + e.getClass().getSimpleName() + ")");
                return Optional.empty();
            }
        })
                .orElseThrow(() -> new Failure.OutcomeUnknown("follow " + execution,
                        "it still runs after " + LONGEST.toMinutes() + " minutes", "Look at it in Step Functions"));
    }

    /** A line for each phase that is over. */
    private static Stream<String> phases(SfnClient sfn, String execution) {
        return sfn
                .getExecutionHistoryPaginator(
                        request -> request.executionArn(execution).includeExecutionData(true).maxResults(1_000))
                .events()
                .stream()
                .map(HistoryEvent::stateExitedEventDetails)
                .filter(Objects::nonNull)
                .flatMap(exited -> state(exited.output()).stream())
                .flatMap(state -> Stream
                        .of(state.snapshot().map(id -> "taking   " + id), state.arrivedAt().map(at -> "arrived  " + at),
                                state.dryRun().map(arn -> "proven   now the steps: " + arn),
                                state.why().map(why -> "stopped  " + why))
                        .flatMap(Optional::stream));
    }

    /** Empty for a state that doesn't hand the drill's data on, such as the end. */
    private static Optional<DrillState> state(@Nullable String output) {
        try {
            return Optional.of(Json.MAPPER.readValue(output == null ? "{}" : output, DrillState.class));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    private void print(JsonNode result, AwsClients aws, String region) {
        say("outcome  " + result.path("outcome").asText());
        result.path("findings").forEach(finding -> say("  " + finding.asText()));
        String place = result.path("report").asText();
        String[] parts = place.replaceFirst("^s3://", "").split("/", 2);
        try {
            DrillReport report = Json.MAPPER.readValue(
                    aws.s3(region).getObjectAsBytes(r -> r.bucket(parts[0]).key(parts[1])).asByteArray(),
                    DrillReport.class);
            report.goals().ifPresent(goals -> List.of("RPO", "RTO").forEach(name -> {
                DrillReport.Goal goal = name.equals("RPO") ? goals.rpo() : goals.rto();
                say(name + "      " + goal.measured().toSeconds() + " s of " + goal.goal().toSeconds() + " s: "
                        + (goal.met() ? "met" : "missed"));
            }));
            report.stages()
                    .forEach(stage -> out().printf(Locale.ROOT, "  %8.1f s  %s%s%n", stage.took().toMillis() / 1e3,
                            stage.name(), stage.basis() == DrillReport.Basis.MODELLED ? " (modelled)" : ""));
        } catch (SdkException | IOException e) {
            say("(you can't read the report from here: " + e.getMessage() + ")");
        }
        say("report   " + place);
    }

    private void progress(String line) {
        if (!json) {
            say(line);
        }
    }
}
