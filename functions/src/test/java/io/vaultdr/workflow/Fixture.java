package io.vaultdr.workflow;

import io.vaultdr.failover.Executions;
import io.vaultdr.failover.InMemoryLedger;
import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.failover.Pager;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Loss;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Secret;
import io.vaultdr.model.VaultId;
import io.vaultdr.promotion.Capacity;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Bucket;
import io.vaultdr.runtime.VaultSettings.Cluster;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.runtime.VaultSettings.Flag;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.runtime.VaultSettings.Tag;
import io.vaultdr.runtime.VaultSettings.Traffic;
import io.vaultdr.runtime.VaultSettings.Vantage;

import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A vault, its ledger with an open incident, and stand-ins that record their calls. */
final class Fixture {
    static final Instant NOW = Instant.parse("2026-03-01T03:00:00Z");
    static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
    static final VaultId VAULT = new VaultId("payments");
    static final Epoch EPOCH = new Epoch(1);
    static final Flag DR_FLAG = new Flag.InBucket("eu-central-1", "flag-dr", "traffic/dr");
    static final Flag WITNESS_FLAG = new Flag.InBucket("eu-north-1", "flag-witness", "traffic/dr");

    final InMemoryLedger ledger = new InMemoryLedger(VAULT);
    final List<Pager.Page> pages = new ArrayList<>();
    final Pager pager = new Pager() {
        @Override
        public void page(Page page) {
            pages.add(page);
        }

        @Override
        public int receivers() {
            return 2;
        }
    };
    final Group dr = new Group();
    final Group home = new Group();
    final List<String> resumed = new ArrayList<>();
    final List<Epoch> started = new ArrayList<>();
    Runnable afterStart = () -> {};
    final Executions executions = new Executions() {
        @Override
        public String start(Epoch epoch) {
            started.add(epoch);
            afterStart.run();
            return "arn:" + epoch;
        }

        @Override
        public String startDryRun(Instant at) {
            return "arn:dryrun";
        }

        @Override
        public boolean running(String arn) {
            return true;
        }

        @Override
        public boolean resume(Secret token) {
            return resumed.add(token.reveal());
        }
    };

    static VaultSettings vault(Stage stage) {
        return vault(stage, URI.create("https://home-1:8200"), URI.create("https://dr-1:8200"));
    }

    static VaultSettings vault(Stage stage, URI home, URI dr) {
        return new VaultSettings(VAULT, Edition.OPENBAO, stage, "123456789012", cluster("eu-west-1", home),
                Optional.of(cluster("eu-central-1", dr)),
                List.of(new Bucket("eu-west-1", "home", "123456789012"),
                        new Bucket("eu-central-1", "dr", "123456789012")),
                List.of(new Vantage("eu-west-1", Vantage.Role.HOME), new Vantage("eu-central-1", Vantage.Role.DR),
                        new Vantage("eu-north-1", Vantage.Role.WITNESS)),
                Optional.of(failover()),
                Optional.of(new Traffic("Z1", "vault.example.com", "home", "dr", List.of(DR_FLAG, WITNESS_FLAG))),
                Duration.ofSeconds(10), Duration.ofMinutes(15), "arn:aws:sns:eu-central-1:123456789012:pages",
                Optional.empty());
    }

    static Cluster cluster(String region, URI node) {
        return new Cluster(region, node, List.of(node), Optional.empty(), "payments-vault-dr",
                Optional.of("vault-" + region), Optional.of(new Tag("Name", "vault-" + region)), 3, Optional.empty(),
                Optional.empty());
    }

    static VaultSettings.Failover failover() {
        return new VaultSettings.Failover("ledger", "/vault-dr/payments/stage",
                "arn:aws:states:eu-central-1:123456789012:stateMachine:vault-dr-payments-failover", "restart", "wipe",
                "without-audit", "configuration", "stop", "openbao", Duration.ofHours(1), Duration.ofHours(4),
                Duration.ofMinutes(30), Duration.ofMinutes(20), Duration.ofHours(2), Optional.empty(),
                VaultSettings.Failover.Prefer.PROVEN, VaultSettings.Failover.Strategy.WARM_STANDBY);
    }

    static Incident incident(Approval approval) {
        return incident(EPOCH, "evidence", approval);
    }

    static Incident incident(Epoch epoch, String requestedBy, Approval approval) {
        return new Incident(VAULT, epoch, NOW, requestedBy, "DOWN", Map.of("eu-north-1", "NO"), List.of(), List.of(),
                "FAIL_OVER", "FAIL_OVER", loss(300), Optional.of(NOW.minusSeconds(120)), approval, Map.of(),
                Optional.empty(), List.of(), Outcome.OPEN, Optional.empty(), 0);
    }

    static Loss loss(long seconds) {
        return new Loss(Duration.ofSeconds(seconds), OptionalLong.empty());
    }

    /** A group that records its calls, or doesn't answer. */
    static final class Group implements Capacity {
        final List<String> calls = new ArrayList<>();
        boolean away;

        @Override
        public Size size() {
            return new Size(1, 5);
        }

        @Override
        public void want(int instances) {
            say("want " + instances);
        }

        @Override
        public void suspendTermination() {
            say("suspend");
        }

        @Override
        public void resumeTermination() {
            say("resume");
        }

        private void say(String what) {
            if (away) {
                throw new Failure.Retryable("ask the group", "silence", "Try again");
            }
            calls.add(what);
        }
    }

    /** Opens the incident. */
    Fixture open(Approval approval) {
        ledger.open(ledger.state(), incident(approval));
        return this;
    }

    Incident incident() {
        return ledger.incident(EPOCH).orElseThrow();
    }

    Map<String, String> run(Step step) {
        return new StepRunner(ledger, CLOCK).run(step, input(), deadline());
    }

    static StepInput input() {
        return input(EPOCH, false);
    }

    static StepInput dryRun() {
        return input(Epoch.ZERO, true);
    }

    private static StepInput input(Epoch epoch, boolean dryRun) {
        return new StepInput(VAULT, epoch, dryRun, Optional.empty(), Optional.empty(), Optional.empty(),
                Optional.empty(), Optional.of(Secret.of("task-token")));
    }

    static Deadline deadline() {
        return new Deadline(CLOCK, NOW);
    }
}
