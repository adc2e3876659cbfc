package io.vaultdr.handler;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;

import io.vaultdr.aws.Adapters;
import io.vaultdr.model.Check;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.workflow.Step;
import io.vaultdr.workflow.StepInput;
import io.vaultdr.workflow.StepRunner;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What a function does, in up to three ways:
 *
 * <ul>
 * <li>It runs, with the {@code detail} of its event as input.
 * <li>It runs dry for {@code {"dryRun":true}}: it does everything except the last call, which would change something.
 * This happens daily. The metric {@code DryRunFailed} counts failures.
 * <li>It answers {@code {"checks":[…]}} for {@code "report":true}, which {@code ./vault-dr doctor} sends: one check for
 * each thing that it uses, and one for its dry run. Failed checks are in the answer and page nobody.
 * </ul>
 */
final class LambdaFunction<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LambdaFunction.class);

    /** For the checks that follow a failed dry run. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(20);

    /** The time that is reserved for answering with the checks. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    /** The time that is reserved for saving a step's progress before Lambda ends it. */
    private static final Duration STEP_RESERVE = Duration.ofSeconds(5);

    private final Function<Event, T> input;
    private final BiFunction<T, Invocation, ?> run;
    private final Function<Invocation, DiagnosticChecks> checks;
    private Optional<Function<Invocation, ?>> dryRun = Optional.empty();
    private VaultMetrics metrics = _ -> {};
    private boolean reportsDryRun = true;

    /**
     * A function without a dry run.
     *
     * @param input what the event's detail is read as
     * @param checks what {@code doctor} checks
     */
    LambdaFunction(Class<T> input, BiFunction<T, Invocation, ?> run, Function<Invocation, DiagnosticChecks> checks) {
        this(event -> event.detail(input), run, checks);
    }

    private LambdaFunction(Function<Event, T> input, BiFunction<T, Invocation, ?> run,
            Function<Invocation, DiagnosticChecks> checks) {
        this.input = input;
        this.run = run;
        this.checks = checks;
    }

    /** A function that the failover's state machine calls, for an incident or dry. */
    static LambdaFunction<StepInput> inFailover(Adapters adapters, BiFunction<StepInput, Invocation, ?> run,
            Function<Invocation, DiagnosticChecks> checks) {
        Function<Event, StepInput> input = event -> StepInput.of(event, adapters.vault().vault());
        return new LambdaFunction<>(input, run, checks).dryRun(adapters.metrics(),
                call -> run.apply(input.apply(call.asked()), call));
    }

    /** A step of the failover. The ledger remembers its answer, so that it is done once. */
    static LambdaFunction<StepInput> step(Adapters adapters, Function<Invocation, Step> make,
            Function<Invocation, DiagnosticChecks> checks) {
        return inFailover(adapters, (input, call) -> {
            MDC.put("incident", input.vault() + "-" + (input.dryRun() ? "dryrun" : input.epoch()));
            Step step = make.apply(call);
            LOG.info("{} begins", step.name());
            Map<String, String> answer = new StepRunner(adapters.ledger(), adapters.clock()).run(step, input,
                    call.deadline(STEP_RESERVE));
            LOG.info("{} answers {}", step.name(), answer);
            return answer;
        }, checks);
    }

    /** Sets the dry run. Without one, a dry run only answers with the checks. */
    LambdaFunction<T> dryRun(VaultMetrics counted, Function<Invocation, ?> work) {
        metrics = counted;
        dryRun = Optional.of(work);
        return this;
    }

    /** Leaves the dry run out of the report: only the state machine can start it. */
    LambdaFunction<T> reportsOnlyChecks() {
        reportsDryRun = false;
        return this;
    }

    Object answer(ScheduledEvent event, Context context) {
        Invocation call = new Invocation(event, context);
        Event asked = call.asked();
        Object answer = !asked.dryRun() ? run.apply(input.apply(asked), call)
                : asked.report() || dryRun.isEmpty() ? report(call)
                : counted(dryRun.get(), call);
        return Json.MAPPER.convertValue(answer, Object.class);
    }

    private Map<String, List<Check>> report(Invocation call) {
        DiagnosticChecks all = checks.apply(call);
        dryRun.filter(_ -> reportsDryRun).ifPresent(work -> all.dryRun(call, () -> work.apply(call)));
        return Map.of("checks", all.run(call.deadline(RESERVE).left()));
    }

    private Object counted(Function<Invocation, ?> work, Invocation call) {
        boolean failed = true;
        try {
            Object answer = work.apply(call);
            failed = false;
            return answer;
        } catch (Failure e) {
            throw explained(e, call);
        } finally {
            metrics.publish(List.of(Measure.count("DryRunFailed", failed ? 1 : 0)));
        }
    }

    /** The failure, with the checks that failed. */
    private Failure explained(Failure why, Invocation call) {
        String found = checks.apply(call)
                .run(AFTER_FAILURE)
                .stream()
                .filter(check -> check.result() == Check.Result.FAILED)
                .map(Check::line)
                .collect(Collectors.joining("; "));
        return found.isEmpty() ? why : why.with("found " + found);
    }
}
