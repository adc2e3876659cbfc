package io.vaultdr.rehearsal;

import io.vaultdr.failover.EvidenceLog;
import io.vaultdr.failover.Observation;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.aws.Background;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.runtime.Event;
import io.vaultdr.snapshot.Proof;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts the functions that watch the vault, so that they run as if they had been deployed long ago. */
record WarmUp(SimulatedAws aws, Slots slots, EvidenceLog evidence, Console console) {
    private static final Duration READY = Duration.ofSeconds(90);
    private static final String PROBE = "vault-dr-probe";
    private static final String EVALUATION = VaultConfig.name("evaluate-failover");

    /** Runs all checks of a function and changes nothing. */
    private static final String CHECK = Event.json(Map.of("dryRun", true, "report", true, "vault", VaultConfig.VAULT))
            .toString();

    private static String event() {
        return RehearsedVault.scheduledEvent(Instant.now());
    }

    /** Starts the probes and the evaluation, one after the other. Meanwhile it waits for {@code proof}. */
    void start(Callable<Proof> proof) throws Exception {
        for (String region : Buckets.REGIONS) {
            aws.invoke(region, VaultConfig.name("freshness-check"), "live", event());
        }
        Map<String, FutureTask<SimulatedAws.Result>> probes = new LinkedHashMap<>();
        for (String region : VaultConfig.VANTAGES) {
            if (region.equals(VaultConfig.DR)) {
                // Their JVMs start while the snapshot is proven. Without a proof the DR side wouldn't be ready.
                aws.invoke(region, PROBE, "live", CHECK);
                aws.invoke(region, EVALUATION, "live", CHECK);
                proof.call();
            }
            // A probe runs until the next one takes over.
            Instant since = Instant.now();
            probes.put(region, Background.begin(() -> aws.invoke(region, PROBE, "live", event())));
            while (Instant.now().isBefore(since.plus(READY))
                    && evidence.between(slots.at(since), slots.at(Instant.now()))
                            .getOrDefault(region, List.of())
                            .isEmpty()) {
                Thread.sleep(100);
            }
        }
        if (slots.length().compareTo(Slots.DEFAULT_LENGTH) < 0) {
            // With short slots the next scheduled probe would come before its JVM has started.
            for (var probe : probes.entrySet()) {
                aws.invokeLater(probe.getKey(), PROBE, "live", event());
                probe.getValue().get(READY.toSeconds(), TimeUnit.SECONDS);
            }
        }
        // The alarms of all regions and the schedule may start an evaluation at the same time.
        VaultConfig.VANTAGES.forEach(_ -> aws.invokeLater(VaultConfig.DR, EVALUATION, "live", event()));
        aws.invoke(VaultConfig.DR, EVALUATION, "live", event());
        console.say(Tone.GOOD, "probes and evaluation run");
    }

    /** Waits until every region that watches has seen home serve, and the DR side is ready. */
    void awaitReady() throws InterruptedException, TimeoutException {
        Instant since = Instant.now();
        String last = "nothing yet";
        while (Instant.now().isBefore(since.plus(READY))) {
            Map<String, List<Observation>> seen = evidence.between(slots.at(since), slots.at(Instant.now()));
            List<String> blind = VaultConfig.VANTAGES.stream()
                    .filter(vantage -> seen.getOrDefault(vantage, List.of())
                            .stream()
                            .noneMatch(it -> it.evidence() == Observation.Evidence.REACHED))
                    .toList();
            var readiness = evidence.readiness();
            if (blind.isEmpty() && !readiness.isEmpty() && readiness.stream().allMatch(it -> it.missing().isEmpty())) {
                console.say(Tone.GOOD, "every region that watches sees home serve, and the DR side is ready");
                return;
            }
            last = "regions that don't see home: " + blind + "; the DR side: " + readiness;
            Thread.sleep(100);
        }
        throw new TimeoutException("the vault was not ready within " + READY.toSeconds() + " s: " + last);
    }
}
