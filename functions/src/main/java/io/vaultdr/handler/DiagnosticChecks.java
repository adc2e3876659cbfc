package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.failover.Readiness;
import io.vaultdr.model.Check;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.recovery.IsolatedRestore;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Failover.Strategy;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.SealKeys;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.ServerChecks;
import io.vaultdr.vault.ServerChecks.Expected;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The checks of everything that a function uses. They run at the same time and change nothing. A failure is the result
 * of its check and doesn't stop the others.
 */
final class DiagnosticChecks {
    private static final Logger LOG = LoggerFactory.getLogger(DiagnosticChecks.class);

    /** The longest part of a dry run's answer that is shown. */
    private static final int SHOWN = 240;

    private final Adapters adapters;
    private final VaultSettings vault;
    private final List<Planned> planned = new ArrayList<>();

    private record Planned(String name, String target, Supplier<List<Check>> run) {}

    DiagnosticChecks(Adapters adapters) {
        this.adapters = adapters;
        this.vault = adapters.vault();
    }

    /** Adds something that gives several checks. */
    DiagnosticChecks all(String name, String target, Supplier<List<Check>> run) {
        planned.add(new Planned(name, target, run));
        return this;
    }

    /** Adds a check. It passes if {@code seen} returns what it saw, and fails if that throws. */
    DiagnosticChecks check(String name, String target, Supplier<String> seen) {
        return all(name, target, () -> List.of(Check.of(name, target, seen)));
    }

    /** Lists something that can't be checked without harm, and why. */
    DiagnosticChecks skip(String name, String target, String why) {
        return all(name, target, () -> List.of(Check.notLookedAt(name, target, why)));
    }

    /**
     * Runs all checks at once.
     *
     * @param limit how long all may take; what takes longer counts as failed
     */
    List<Check> run(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        List<FutureTask<List<Check>>> running = planned.stream().map(it -> new FutureTask<>(it.run()::get)).toList();
        running.forEach(task -> Thread.ofVirtual().name("check").start(task));
        List<Check> checks = new ArrayList<>();
        for (int n = 0; n < running.size(); n++) {
            checks.addAll(result(planned.get(n), running.get(n), end - System.nanoTime(), limit));
        }
        return checks;
    }

    private static List<Check> result(Planned check, FutureTask<List<Check>> task, long left, Duration limit) {
        try {
            return task.get(Math.max(0, left), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | CancellationException e) {
            task.cancel(true);
            return List.of(Check.failed(check.name(), check.target(), "no answer within " + limit.toSeconds() + " s",
                    "Check whether this function's network has a route there"));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Failure failure) {
                return List.of(Check.failed(check.name(), check.target(), failure));
            }
            throw new IllegalStateException("check " + check.name(), e.getCause());
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            return List.of(Check.notLookedAt(check.name(), check.target(), "interrupted"));
        }
    }

    DiagnosticChecks dryRun(Invocation call, Supplier<?> run) {
        String function = call.context().getFunctionName();
        return all(Check.DRY_RUN, function, () -> {
            try {
                return List.of(Check.of(Check.DRY_RUN, function, () -> shortened(run.get())));
            } catch (IsolatedRestore.RestoreException e) {
                return List.of(Check.failed(Check.DRY_RUN, function, e.reason() + ": " + e.detail(),
                        "docs/runbooks/proofs.md says what that means"));
            }
        });
    }

    private static String shortened(Object answer) {
        String text = Json.text(answer);
        return text.length() > SHOWN ? text.substring(0, SHOWN) + "…" : text;
    }

    /** The vault's ledger, if it has one. */
    DiagnosticChecks ledger() {
        return vault.failover().isEmpty() ? this : check(Check.LEDGER, adapters.failover().table(), () -> {
            var state = adapters.ledger().state();
            return state.serving() + " serves, epoch " + state.epoch();
        });
    }

    DiagnosticChecks buckets(List<VaultSettings.Bucket> buckets) {
        buckets.forEach(it -> bucket(adapters.snapshots(it)));
        return this;
    }

    /** A snapshot bucket: lists it and reads the newest manifest. */
    DiagnosticChecks bucket(Catalog catalog) {
        return check(Check.BUCKET, "snapshots in " + catalog.region(),
                () -> catalog.newest(1)
                        .stream()
                        .map(Manifest::id)
                        .findFirst()
                        .map(id -> "readable, the newest is " + id)
                        .orElse("readable, and empty"));
    }

    /** Every snapshot bucket, and whether an upload can begin there. */
    DiagnosticChecks uploads() {
        String key = Manifest.archiveKey(Manifest.id(vault.vault(), adapters.clock().instant(), Duration.ofMinutes(1)),
                "doctor");
        for (SnapshotStore store : adapters.snapshotStores()) {
            bucket(store).check(Check.BUCKET, "uploads to " + store.region(), () -> {
                store.begin(key).abort();
                return "an upload with the bucket's key can begin (it was aborted)";
            });
        }
        return this;
    }

    /** Whether DR could take over, while home serves: one check for each thing that it lacks. */
    DiagnosticChecks readiness() {
        String target = adapters.dr().address().toString();
        return adapters.readiness().filter(_ -> serving() == Side.HOME).map(it -> all(Check.READINESS, target, () -> {
            Readiness seen = it.check(adapters.ledger().state());
            List<Check> failed = Stream.concat(seen.missing().stream(), seen.warnings().stream())
                    .map(lack -> Check.failed(Check.READINESS, target, lack, "See docs/runbooks/dr-not-ready.md"))
                    .toList();
            return failed.isEmpty() ? List.of(Check.ok(Check.READINESS, target, "could take over")) : failed;
        })).orElse(this);
    }

    /** The key that opens the snapshots, if it is a KMS key. */
    DiagnosticChecks key(Optional<ProofSettings.Seal> seal) {
        seal.filter(it -> it.keyId().isEmpty())
                .map(ProofSettings.Seal::key)
                .ifPresent(arn -> all(Check.KEY, arn, () -> List.of(key(arn, adapters.keyState(arn)))));
        return this;
    }

    /** What a key's state means. */
    static Check key(String arn, SealKeys.State state) {
        return switch (state) {
            case USABLE -> Check.ok(Check.KEY, arn, "enabled");
            case DISABLED ->
                Check.failed(Check.KEY, arn, "disabled: no snapshot can be opened", "Enable it: aws kms enable-key");
            case PENDING_DELETION ->
                Check.failed(Check.KEY, arn, "KMS will delete it, and then no snapshot can be opened",
                        "Stop that now: aws kms cancel-key-deletion, then aws kms enable-key");
            case MISSING -> Check.failed(Check.KEY, arn, "KMS has no such key in this region",
                    "Correct the key in the configuration, or create its replica in this region");
            case UNREACHABLE -> Check.failed(Check.KEY, arn, "KMS doesn't say what state it is in",
                    "Check whether this function's network has a route to KMS, and whether the key's policy allows"
                            + " kms:DescribeKey to its role");
        };
    }

    /** The SNS topic that pages people: somebody has to be subscribed. */
    DiagnosticChecks pages() {
        String topic = vault.topicArn();
        return all(Check.PAGES, topic, () -> {
            int receivers = adapters.pager().receivers();
            return List.of(receivers > 0
                    ? Check.ok(Check.PAGES, topic, receivers + " receivers")
                    : Check.failed(Check.PAGES, topic, "it has no subscriber, so nobody would get a page",
                            "Subscribe people or their paging tool, and confirm the subscription"));
        });
    }

    DiagnosticChecks servers(Side side) {
        return servers(side, Optional.empty());
    }

    /** The servers of {@code side}, the function's login there and what its policy allows. */
    DiagnosticChecks servers(Side side, Intent login) {
        return servers(side, Optional.of(login));
    }

    private DiagnosticChecks servers(Side side, Optional<Intent> login) {
        VaultSettings.Cluster cluster = vault.cluster(side);
        return all(Check.HEALTH, cluster.address().toString(),
                () -> new ServerChecks(vault.edition(), adapters.vaultClients(), adapters.login(), adapters.clock(),
                        ServerChecks.Limits.DEFAULT).look(cluster, expected(vault, side, serving()),
                                login.map(intent -> new ServerChecks.Access(intent,
                                        new VaultSetup(List.of(), vault.made()).needs(intent)))));
    }

    /** The side that serves; home if the ledger doesn't answer. */
    Side serving() {
        try {
            return adapters.serving().side();
        } catch (Failure e) {
            // The ledger has a check of its own.
            LOG.warn("The ledger doesn't answer, so home counts as serving: {}", e.getMessage());
            return Side.HOME;
        }
    }

    /** What state the servers of {@code side} should be in while {@code serving} serves. */
    static Expected expected(VaultSettings vault, Side side, Side serving) {
        if (side == serving || vault.activeActive().isPresent()) {
            return Expected.SERVING;
        }
        boolean standsBy = side == Side.DR
                && vault.failover().filter(it -> it.strategy() == Strategy.WARM_STANDBY).isPresent();
        return standsBy ? Expected.BLANK : Expected.ANYTHING;
    }
}
