package io.vaultdr.rehearsal.aws;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Work in other threads. */
public final class Background {
    private Background() {}

    @FunctionalInterface
    public interface Work {
        void run() throws InterruptedException;
    }

    /** An interrupt ends the work without an error: the rehearsal is over. */
    public static Runnable untilInterrupted(Work work) {
        return () -> {
            try {
                work.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** Starts {@code work} and returns at once. */
    public static <T> FutureTask<T> begin(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }
}
