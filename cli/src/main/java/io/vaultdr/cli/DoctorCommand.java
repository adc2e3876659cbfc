package io.vaultdr.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.model.Check;
import io.vaultdr.model.Check.Result;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.Parallel;

import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

@Command(
    name = "doctor",
    header = "Checks everything that a vault's functions need, and prints the fix for what fails.",
    description = {
            "Runs each deployed function as a dry run, in its own region, network and role. It checks names, TCP, TLS,"
                    + " health, logins, policies, keys, buckets and more. It changes nothing and pages nobody.",
            "",
            "You need the permission lambda:InvokeFunction for the functions' alias live, and for read of control."},
    exitCodeList = {
            "0:all checks passed",
            "1:a check failed; its line says what to do",
            "2:the command can't run as it was typed",
            "3:no check failed, but a function didn't answer"})
final class DoctorCommand extends VaultCommand {
    @Parameters(paramLabel = "VAULT", description = VAULT)
    private String vault = "";

    // A new account may run ten invocations at once in a region, and its probes need some:
    // https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html
    @Option(
        names = "--at-once",
        paramLabel = "N",
        description = "How many functions to run at once, 1 to 100. They count towards the account's concurrency."
                + " Default: ${DEFAULT-VALUE}")
    private int atOnce = 4;

    @Option(names = "--json", description = "Print the result as JSON, on one line.")
    private boolean json;

    /**
     * What one function found.
     *
     * @param unanswered why there is no answer
     */
    private record Examined(String function, String region, List<Check> checks, Optional<String> unanswered) {}

    private record Report(String vault, long ok, long failed, long notLookedAt, long unanswered,
            List<Examined> functions) {}

    @Override
    public Integer call() {
        if (atOnce < 1 || atOnce > 100) {
            throw new UsageError("--at-once " + atOnce + ": expected 1 to 100");
        }
        List<FunctionSpec> functions = Functions.all(read(config()), find(vault));
        AtomicInteger answered = new AtomicInteger();
        List<Examined> all = Parallel.each(functions, atOnce, function -> {
            Examined examined = examine(function);
            if (!json) {
                spec().commandLine()
                        .getErr()
                        .printf("  %d of %d: %s in %s%n", answered.incrementAndGet(), functions.size(), function.name(),
                                function.region());
            }
            return examined;
        });
        Report report = new Report(vault, count(all, Result.OK), count(all, Result.FAILED),
                count(all, Result.NOT_LOOKED_AT), all.stream().filter(it -> it.unanswered().isPresent()).count(), all);
        if (json) {
            say(Json.text(report));
        } else {
            print(report);
        }
        return report.failed() > 0 ? ExitCode.NO : report.unanswered() > 0 ? ExitCode.FAILED : ExitCode.OK;
    }

    private static long count(List<Examined> all, Result result) {
        return all.stream().flatMap(it -> it.checks().stream()).filter(check -> check.result() == result).count();
    }

    private Examined examine(FunctionSpec function) {
        if (function.copyAccount().isPresent()) {
            Check check = Check.notLookedAt(Check.DRY_RUN, function.name(), "it is in account "
                    + function.copyAccount().get() + ": sign in there, and invoke it with " + event(function));
            return new Examined(function.name(), function.region(), List.of(check), Optional.empty());
        }
        try {
            LambdaFunction.Answer answer = new LambdaFunction(function.name(), function.region())
                    .ask(function.readAlias(), event(function), false);
            return new Examined(function.name(), function.region(), checks(function, answer), Optional.empty());
        } catch (Failure e) {
            if (AwsAccount.signedOut(e).isPresent()) {
                throw e;
            }
            return new Examined(function.name(), function.region(), List.of(),
                    Optional.of(String.valueOf(e.getMessage())));
        }
    }

    private JsonNode event(FunctionSpec function) {
        ObjectNode event = Json.MAPPER.createObjectNode().put("dryRun", true).put("report", true);
        boolean step = Functions.STEPS.contains(function.purpose());
        if (step || function.purpose().equals(Functions.PROBE)) {
            event.put("vault", vault);
        }
        if (step) {
            event.put("epoch", 0);
        }
        return Event.json(event);
    }

    private static List<Check> checks(FunctionSpec function, LambdaFunction.Answer answer) {
        if (answer.failed()) {
            return List.of(Check.failed(Check.DRY_RUN, function.name(), answer.error(),
                    "See its log group /aws/lambda/" + function.name()));
        }
        List<Check> checks = new ArrayList<>();
        answer.json().path("checks").forEach(check -> checks.add(Json.MAPPER.convertValue(check, Check.class)));
        // An older function runs its dry run, and lists no checks.
        return checks.isEmpty() ? List.of(Check.ok(Check.DRY_RUN, function.name(), "passed")) : checks;
    }

    private void print(Report report) {
        for (Examined one : report.functions()) {
            say(Ansi.AUTO.string("\n@|bold " + one.function() + "|@ in " + one.region()));
            one.unanswered().ifPresent(why -> say(Ansi.AUTO.string("  @|yellow ?|@ no answer: ") + why));
            List<String> lines = table(one.checks()
                    .stream()
                    .map(it -> List.of(it.name(), it.target(),
                            (it.result() == Result.NOT_LOOKED_AT ? "not checked: " : "") + it.saw()))
                    .toList());
            for (int i = 0; i < lines.size(); i++) {
                Check check = one.checks().get(i);
                say("  " + Ansi.AUTO.string(switch (check.result()) {
                    case OK -> "@|green ✓|@ ";
                    case FAILED -> "@|bold,red ✗|@ ";
                    case NOT_LOOKED_AT -> "@|faint ·|@ ";
                }) + lines.get(i));
                if (!check.fix().isEmpty()) {
                    say("      → " + check.fix());
                }
            }
        }
        say("\n" + vault + ": " + report.ok() + " ok, " + report.failed() + " failed, " + report.notLookedAt()
                + " not checked"
                + (report.unanswered() > 0 ? "; " + report.unanswered() + " functions didn't answer" : ""));
    }
}
