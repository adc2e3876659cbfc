package io.vaultdr.runtime;

import io.vaultdr.model.Failure;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Calls several things at once. */
public final class Parallel {
    private static final Logger LOG = LoggerFactory.getLogger(Parallel.class);

    private Parallel() {}

    /** Does {@code work} for each in parallel, and waits for all. */
    public static <T> void run(List<? extends T> all, Consumer<T> work) {
        each(all, one -> {
            work.accept(one);
            return one;
        });
    }

    /** Applies {@code ask} to each in parallel. The answers are in the same order. */
    public static <T, R> List<R> each(List<? extends T> all, Function<T, R> ask) {
        return each(all, Math.max(1, all.size()), ask);
    }

    /** The same on at most {@code width} threads. */
    public static <T, R> List<R> each(List<? extends T> all, int width, Function<T, R> ask) {
        List<Future<R>> asked = new ArrayList<>();
        List<R> answers = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(width, Thread.ofVirtual().factory())) {
            for (T one : all) {
                asked.add(threads.submit(() -> ask.apply(one)));
            }
            for (Future<R> answer : asked) {
                answers.add(answer.get());
            }
            return answers;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure.Retryable("wait", "interrupted", "It can be repeated.", e);
        }
    }

    /**
     * Calls {@code ask} in the background.
     *
     * @return waits for the answer, and throws what asking threw
     */
    public static <T> Supplier<T> begin(Supplier<T> ask) {
        CompletableFuture<T> answer = CompletableFuture.supplyAsync(ask, task -> Thread.ofVirtual().start(task));
        return () -> {
            try {
                return answer.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        };
    }

    /**
     * Calls {@code ask} in the background and waits up to {@code limit}. A call that takes longer is left to its own
     * time-outs.
     *
     * @param what describes the call, for the log
     * @return the answer; empty if the call fails or takes too long. Only a bug gives an exception
     */
    public static <T> CompletableFuture<Optional<T>> within(Duration limit, String what, Supplier<T> ask) {
        CompletableFuture<Optional<T>> answer = new CompletableFuture<>();
        Thread.ofVirtual().name(what).start(() -> {
            try {
                answer.complete(Optional.of(ask.get()));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(e -> {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            switch (cause) {
                case Failure failure -> LOG.warn("No answer to {}: {}", what, failure.getMessage());
                case TimeoutException _ -> LOG.warn("No answer to {} within {}", what, limit);
                default -> throw new CompletionException(cause);
            }
            return Optional.empty();
        });
    }

    /** Asks each in parallel, as {@link #within} does. Those that fail or take too long are missing in the result. */
    public static <T, R> Map<T, R> answering(Collection<T> all, Duration limit, String what, Function<T, R> ask) {
        Map<T, CompletableFuture<Optional<R>>> asked = new LinkedHashMap<>();
        all.forEach(one -> asked.put(one, within(limit, what + " (" + one + ")", () -> ask.apply(one))));
        Map<T, R> answers = new LinkedHashMap<>();
        asked.forEach((one, answer) -> answer.join().ifPresent(it -> answers.put(one, it)));
        return answers;
    }
}
