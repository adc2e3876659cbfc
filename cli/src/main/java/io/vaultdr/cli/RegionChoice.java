package io.vaultdr.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Event;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The region of an active-active vault that a command talks to. Any region may be lost, so all are asked.
 *
 * @param led whether it reaches a leader
 */
record RegionChoice(Vault vault, String region, boolean led) {
    /** Enough for a cold function that waits for silent nodes. */
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    /**
     * The first region that reaches a leader; without one, a region that answers.
     *
     * @throws Failure if none answers
     */
    static RegionChoice of(Vault vault) {
        List<String> regions = vault.bucketRegions();
        BlockingQueue<Supplier<RegionChoice>> answers = new LinkedBlockingQueue<>();
        regions.forEach(
                region -> Thread.startVirtualThread(() -> answers.add(new RegionChoice(vault, region, false).ask())));
        long end = System.nanoTime() + PATIENCE.toNanos();
        RuntimeException failure = new Failure.Retryable("ask " + regions, "no region answers",
                "Check your network, and run the command again.");
        RegionChoice best = null;
        for (int i = 0; i < regions.size() && (best == null || !best.led); i++) {
            try {
                Supplier<RegionChoice> answer = answers.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (answer != null && (best == null || answer.get().led)) {
                    best = answer.get();
                }
            } catch (RuntimeException e) {
                failure = e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        if (best == null) {
            throw failure;
        }
        return best;
    }

    private Supplier<RegionChoice> ask() {
        try {
            JsonNode status = function("heal-control").invoke("read", Event.json(Map.of("action", "status")), false);
            return () -> new RegionChoice(vault, region, status.has("leader"));
        } catch (RuntimeException e) {
            return () -> {
                throw e;
            };
        }
    }

    LambdaFunction function(String purpose) {
        return LambdaFunction.of(vault, purpose, region);
    }
}
