package io.vaultdr.handler;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;

import software.amazon.lambda.powertools.logging.PowertoolsLogging;

/**
 * What Lambda calls. Each subclass is one function: its constructor reads the settings and says what the function does.
 * It runs once, while Lambda starts the function.
 */
public abstract class FunctionHandler implements RequestHandler<ScheduledEvent, Object> {
    private final LambdaFunction<?> function;

    FunctionHandler(LambdaFunction<?> function) {
        this.function = function;
    }

    @Override
    public final Object handleRequest(ScheduledEvent event, Context context) {
        return PowertoolsLogging.withLogging(context, () -> function.answer(event, context));
    }
}
