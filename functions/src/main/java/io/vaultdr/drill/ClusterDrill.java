package io.vaultdr.drill;

import io.vaultdr.drill.Drill.Run;
import io.vaultdr.drill.DrillState.Outcome;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.VaultState.Phase;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.promotion.Journal;
import io.vaultdr.promotion.NodeCommands;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.promotion.Voters;
import io.vaultdr.recovery.ArchiveFile;
import io.vaultdr.runtime.ClusterDrillSettings;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Canary;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.NodeStatus;
import io.vaultdr.vault.VaultClients;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The part of a drill that promotes a real cluster, with the same code as a failover. The cluster's instances belong to
 * the drill, and their network has no way out.
 *
 * <ol>
 * <li><em>boot</em> starts one instance and waits until its server answers and is blank.
 * <li><em>promote</em> restores the snapshot that the drill took and restarts the node ({@link SnapshotPromotion}).
 * <li><em>verify</em> reads the canary back and writes a value.
 * <li><em>grow</em> starts the other instances and waits until they vote.
 * <li><em>tear down</em> terminates all instances, even if a phase before failed.
 * </ol>
 *
 * Each phase may be killed and run again. If an incident opens, the drill stops and goes to the tear-down at once.
 *
 * @param scratch a directory with room for the archive
 * @param poll the pause between two checks
 */
public record ClusterDrill(ClusterDrillSettings settings, Ports ports, Path scratch, Duration poll) {
    /** The stages that clients would have waited for in a failover. */
    static final Set<String> WAITED_FOR = Set.of("boot: first node", "boot: restore", "boot: verify");

    /** Usually an instance and its server need less than five minutes. */
    private static final Duration BOOT = Duration.ofMinutes(12);

    private static final Duration EMPTY = Duration.ofMinutes(10);
    private static final Duration LEADER = Duration.ofSeconds(30);
    private static final Duration LOOK = Duration.ofSeconds(5);

    /** The drill's snapshot is at most an hour old. */
    private static final int NEWEST = 24;

    /**
     * What a cluster drill uses.
     *
     * @param catalog the snapshots of the DR region
     */
    public record Ports(Ledger ledger, DrillGroup group, Catalog catalog, VaultClients clients, NodeCommands commands,
            Login login) {}

    /** Ends a phase when an incident opens. */
    private static final class Stopped extends RuntimeException {
        Stopped(Phase phase) {
            super("An incident opened while the drill's cluster was running: " + phase + ".");
        }
    }

    /** Starts the first node. */
    DrillState boot(DrillState state, Deadline deadline) {
        return unlessStopped(state, () -> {
            Instant began = began(deadline);
            ports.group().want(1);
            URI node = deadline.within(BOOT)
                    .poll(poll, () -> watching(this::blank))
                    .orElseThrow(() -> new Failure.Terminal("boot the drill's first node",
                            "within " + BOOT.toMinutes() + " minutes no blank node answered (501); the group has "
                                    + ports.group().instances() + " instances, of which " + ports.group().nodes()
                                    + " take commands",
                            "Read the instance's console output. Its boot script says what was missing"));
            return state.withNode(node).withStage("boot: first node", began, since(began, deadline));
        });
    }

    private Optional<URI> blank() {
        return ports.group()
                .nodes()
                .stream()
                .filter(node -> status(node).equals(Optional.of(NodeStatus.NOT_INITIALISED)))
                .findFirst()
                // A killed attempt may already have initialised it.
                .or(() -> ports.group().nodes().stream().filter(node -> status(node).isPresent()).findFirst());
    }

    /** A node's status; empty while it doesn't answer, which is expected while it starts. */
    private Optional<NodeStatus> status(URI node) {
        VaultClient client = ports.clients().at(settings.cluster(), node);
        return Failure.emptyOn(Failure.Retryable.class, () -> client.health().meaning());
    }

    /** Restores the drill's snapshot into the first node. */
    DrillState promote(DrillState state, Deadline deadline) {
        return unlessStopped(state, () -> {
            Manifest snapshot = snapshot(state);
            URI node = node(state);
            Path archive = fetched(snapshot);
            Instant began = began(deadline);
            new SnapshotPromotion(at(node),
                    new SnapshotPromotion.Documents(settings.restartDocument(), settings.wipeDocument(),
                            settings.withoutAuditDocument()),
                    ports.clients(), ports.commands()).promote(snapshot, archive,
                            // No fence is needed, because the drill's network can't reach the cluster that serves.
                            () -> {}, new DrillJournal(node, snapshot), deadline);
            DrillState next = state.withStage("boot: restore", began, since(began, deadline));
            ArchiveFile.delete(archive);
            return next;
        });
    }

    /**
     * Tells the promotion that everything on this node is from this drill, so that it may be wiped.
     */
    private record DrillJournal(URI node, Manifest snapshot) implements Journal {
        @Override
        public Map<String, String> remembered() {
            return Map.of(SnapshotPromotion.INITIALISED, node.toString(), SnapshotPromotion.POSTED, snapshot.id());
        }

        @Override
        public void remember(Map<String, String> facts) {
            // The drill's state says which stages are done. That is enough.
        }

        @Override
        public void addFinding(String sentence) {
            // The report only has times.
        }
    }

    /** Reads the canary back and writes a value. */
    DrillState verify(DrillState state, Run run, Deadline deadline) {
        return unlessStopped(state, () -> {
            Manifest snapshot = snapshot(state);
            Instant began = began(deadline);
            VaultClient leader = leader(state, deadline);
            String id = leader.health().clusterId().orElse("none");
            if (!id.equals(snapshot.clusterId())) {
                throw new Failure.Terminal("verify the drill's cluster",
                        "its cluster id is " + id + ", expected " + snapshot.clusterId(), "Find out what was restored");
            }
            try (Login.Session session = ports.login()
                    .to(settings.cluster().login(), leader, Intent.VERIFY, snapshot.login(Intent.VERIFY))) {
                Secret token = session.token();
                Canary.check(leader, token, snapshot.nonce(), "Look what was restored, and from where");
                leader.writeKv(token, Canary.MOUNT, "verify", Map.of("drill", run.name()));
            }
            return state.withStage("boot: verify", began, since(began, deadline));
        });
    }

    /** Starts the other nodes and waits until they vote. */
    DrillState grow(DrillState state, Deadline deadline) {
        return unlessStopped(state, () -> {
            Manifest snapshot = snapshot(state);
            Instant began = began(deadline);
            ports.group().want(settings.cluster().voters());
            new Voters(at(node(state)), new LeaderFinder(ports.clients()), ports.login())
                    .await(snapshot.login(Intent.GROW), deadline, _ -> watch());
            return state.withStage("boot: grow to " + settings.cluster().voters() + " voters", began,
                    since(began, deadline));
        });
    }

    /**
     * Terminates all instances.
     *
     * @throws Failure.Retryable if an instance is left at the end; it costs money
     */
    DrillState tearDown(DrillState state, Deadline deadline) {
        Instant began = began(deadline);
        ports.group().want(0);
        if (!deadline.within(EMPTY).await(poll, () -> ports.group().instances() == 0)) {
            throw new Failure.Retryable("terminate the drill's cluster",
                    ports.group().instances() + " instances are left of "
                            + settings.cluster().autoScalingGroup().orElse("its group"),
                    "Look at the group's activity, and set its desired capacity to 0");
        }
        return state.withStage("boot: tear down", began, since(began, deadline));
    }

    /**
     * Calls everything that a cluster drill uses, and changes nothing.
     *
     * @return what was seen
     * @throws Failure if something doesn't answer
     */
    public Map<String, String> dryRun() {
        List.of(Intent.VERIFY, Intent.GROW).forEach(intent -> ports.login().check(settings.cluster(), intent));
        return Map.of("instances", Integer.toString(ports.group().instances()), "phase",
                ports.ledger().state().phase().toString(), "newest",
                ports.catalog().newest(1).stream().map(Manifest::id).findFirst().orElse("none"));
    }

    private DrillState unlessStopped(DrillState state, Supplier<DrillState> phase) {
        if (state.outcome().isPresent()) {
            return state;
        }
        try {
            watch();
            return phase.get();
        } catch (Stopped e) {
            return state.ended(Outcome.STOPPED_BY_INCIDENT, String.valueOf(e.getMessage()));
        }
    }

    private <T> Optional<T> watching(Supplier<Optional<T>> look) {
        watch();
        return look.get();
    }

    private void watch() {
        Phase phase = ports.ledger().state().phase();
        if (!(phase instanceof Phase.Settled)) {
            throw new Stopped(phase);
        }
    }

    private Manifest snapshot(DrillState state) {
        String id = DrillState.required(state.snapshot(), "snapshot");
        return ports.catalog()
                .newest(NEWEST)
                .stream()
                .filter(it -> it.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new Failure.Terminal("promote the drill's cluster",
                        "snapshot " + id + " isn't among the newest " + NEWEST + " in " + ports.catalog().region(),
                        "Find out what deleted it"));
    }

    private Path fetched(Manifest snapshot) {
        Path file = ArchiveFile.makeRoom(scratch, snapshot);
        ArchiveFile.fetch(ports.catalog(), snapshot, file).ifPresent(wrong -> {
            throw new Failure.Terminal("fetch the drill's snapshot", snapshot.id() + " is damaged: " + wrong,
                    "It was proven a moment ago. Find out what changed the bucket");
        });
        return file;
    }

    private VaultClient leader(DrillState state, Deadline deadline) {
        var finder = new LeaderFinder(ports.clients());
        VaultSettings.Cluster cluster = at(node(state));
        return deadline.within(LEADER)
                .poll(poll, () -> watching(() -> finder.find(cluster, LOOK).active()))
                .orElseThrow(() -> new Failure.Retryable("verify the drill's cluster", "no node of it is active",
                        "Look at the server's log on " + node(state)));
    }

    /** The drill's cluster, with {@code node} as its only address. */
    private VaultSettings.Cluster at(URI node) {
        VaultSettings.Cluster it = settings.cluster();
        return new VaultSettings.Cluster(it.region(), node, List.of(node), it.serverName(), it.login(),
                it.autoScalingGroup(), it.instanceTag(), it.voters(), it.awsLogin(), it.made());
    }

    private static URI node(DrillState state) {
        return DrillState.required(state.node(), "node");
    }

    private static Instant began(Deadline deadline) {
        return deadline.clock().instant();
    }

    private static Duration since(Instant began, Deadline deadline) {
        return Duration.between(began, deadline.clock().instant());
    }
}
