package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.failover.Assessment;
import io.vaultdr.failover.Evaluation;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Sleep;

import java.time.Duration;

/**
 * {@code evaluate-failover} decides from the vantages' evidence whether the vault has to fail over
 * ({@link Evaluation}). Every alarm calls it, and a schedule every minute.
 */
public final class EvaluateFailoverHandler extends FunctionHandler {
    public EvaluateFailoverHandler() {
        super(function(Adapters.ofEnvironment()));
    }

    static LambdaFunction<?> function(Adapters adapters) {
        return new LambdaFunction<>(Event.Nothing.class, (_, call) -> {
            Evaluation evaluation = new Evaluation(adapters.vault(), adapters.ledger(), adapters.evidence(),
                    adapters.executions(), adapters.pager(), adapters::deployedStage, adapters.clock(),
                    Sleep.on(adapters.clock()));
            Assessment made = evaluation.evaluate(call.deadline(Duration.ofSeconds(2)));
            EvaluationReport.publish(adapters.vault().vault(), made);
            return made.diagnosis() + ", " + made.verdict();
        }, _ -> new DiagnosticChecks(adapters).ledger());
    }
}
