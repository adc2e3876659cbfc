package io.vaultdr.promotion;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.promotion.NodeCommands.Result;
import io.vaultdr.promotion.NodeCommands.Run;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.AuditDevices;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.AuditDevice;
import io.vaultdr.vault.VaultClient.Health;
import io.vaultdr.vault.VaultClient.NodeStatus;
import io.vaultdr.vault.VaultClients;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Promotes DR: restores a snapshot into one blank node.
 *
 * <ol>
 * <li>The blank node is initialised. Its root token and recovery keys stay in memory, and are void after the restore.
 * <li>If its configuration has audit devices that the snapshot has too, the node is restarted without them. If they
 * differ, or if home created its device by API, OpenBao would accept the restore and never become active.
 * <li>The caller says when the restore may begin. If it may not, the node is wiped, and is blank again.
 * <li>The snapshot is sent without force, so that the server checks it with its seal. The server's answer only means
 * that the snapshot is valid. The restore is done when the node is active with the snapshot's cluster id.
 * <li>The node is restarted with its whole configuration. Before that it shows old state, and nodes that join it never
 * unseal. The audit devices of the configuration replace those of the snapshot.
 * </ol>
 *
 * It may be killed and run again. If the node has the snapshot's cluster id, it is restored. If an earlier attempt
 * initialised it, it is wiped. A node that somebody else initialised is never touched.
 */
public record SnapshotPromotion(VaultSettings.Cluster cluster, Documents documents, VaultClients clients,
        NodeCommands commands) {
    /** The node that will be initialised next. */
    public static final String INITIALISED = "initialised";

    /** The snapshot that will be sent next. */
    public static final String POSTED = "posted";

    private static final String RESTARTED = "restarted";
    private static final String WITHOUT_AUDIT = "withoutAudit";
    private static final Duration POLL = Duration.ofMillis(200);

    /** A new function needs some seconds for its first handshake. */
    private static final Duration LOOK = Duration.ofSeconds(5);

    /** Usually a node is active a second or two after it was initialised. */
    private static final Duration UNSEAL = Duration.ofSeconds(60);

    /** What the server does after its answer: under ten seconds for 100 MiB. */
    private static final Duration RESTORE = Duration.ofMinutes(10);

    private static final Duration DOCUMENT = Duration.ofSeconds(90);

    /** A restore that a killed attempt sent may still be running. */
    private static final Duration SETTLE = Duration.ofSeconds(20);

    /**
     * What is run on the nodes.
     *
     * @param restart restarts the server
     * @param wipe empties the server's data and starts it
     * @param withoutAudit restarts the server without the audit blocks of its configuration, until either of the others
     * puts them back
     */
    public record Documents(String restart, String wipe, String withoutAudit) {
        /** Those of a failover. */
        public static Documents of(VaultSettings.Failover failover) {
            return new Documents(failover.restartDocument(), failover.wipeDocument(), failover.withoutAuditDocument());
        }
    }

    /** The state of the DR node, compared with a snapshot. */
    public sealed interface DrNode {
        URI node();

        /** It isn't initialised (answers 501). */
        record Blank(URI node) implements DrNode {}

        /** It is active with the snapshot's cluster id. */
        record Restored(URI node) implements DrNode {}

        /** It is initialised with something else. */
        record Other(URI node, Health health) implements DrNode {}
    }

    /**
     * Finds the DR node. All nodes are asked at once, for up to five seconds.
     *
     * @throws Failure.Retryable if none answers
     */
    public DrNode findNode(Manifest snapshot, Deadline deadline) {
        return deadline.within(LOOK)
                .poll(POLL, () -> read(snapshot))
                .orElseThrow(() -> new Failure.Retryable("find the DR side's node",
                        "none of " + cluster.nodes() + " answered within " + LOOK.toSeconds() + " s",
                        "Start the server on one of them, without data"));
    }

    private Optional<DrNode> read(Manifest snapshot) {
        List<Seen> seen = healths();
        return first(seen, h -> restored(h, snapshot)).<DrNode>map(s -> new DrNode.Restored(s.node()))
                .or(() -> first(seen, h -> h.meaning() == NodeStatus.NOT_INITIALISED)
                        .map(s -> new DrNode.Blank(s.node())))
                .or(() -> first(seen, h -> true).map(s -> new DrNode.Other(s.node(), s.health())));
    }

    /**
     * Restores {@code snapshot} and restarts the node, or continues what an earlier attempt has begun.
     *
     * @param archive the snapshot's checked archive
     * @param permission returns when the restore may begin; throws if it may not
     * @return the node that serves now
     */
    public URI promote(Manifest snapshot, Path archive, Runnable permission, Journal journal, Deadline deadline) {
        DrNode found = findNode(snapshot, deadline);
        if (found instanceof DrNode.Other other) {
            found = takeOver(other, snapshot, journal, deadline);
        }
        if (found instanceof DrNode.Blank blank) {
            Secret root = initialise(blank.node(), journal, deadline);
            setAuditAside(blank.node(), root, snapshot, journal, deadline);
            await(permission, blank.node(), deadline);
            restore(blank.node(), root, snapshot, archive, journal, deadline);
        }
        return restart(found.node(), snapshot, journal, deadline);
    }

    /** Restarts a restored node, unless an earlier attempt has done it. */
    public URI restart(URI node, Manifest snapshot, Journal journal, Deadline deadline) {
        if (snapshot.id().equals(journal.remembered().get(RESTARTED))) {
            return node;
        }
        Instant began = deadline.clock().instant();
        VaultClient client = clients.at(cluster, node);
        Optional<Instant> before = client.leader().activeTime();
        List<Run> runs = commands.run(cluster, documents.restart(), DOCUMENT);
        boolean mayClash = journal.remembered().containsKey(WITHOUT_AUDIT);
        Optional<Instant> active = deadline.within(UNSEAL).poll(POLL, () -> restarted(client, snapshot, before));
        if (active.isEmpty() && mayClash) {
            commands.run(cluster, documents.withoutAudit(), DOCUMENT);
            active = deadline.within(UNSEAL).poll(POLL, () -> restarted(client, snapshot, before));
            active.ifPresent(
                    _ -> journal.addFinding("The DR node serves without the audit blocks of its configuration, "
                            + "because it didn't become active with them. Probably home created an audit device with "
                            + "the same name by API, which still works. Give the blocks other names than "
                            + AuditDevices.names(snapshot.needs().audit())
                            + " on every DR node, or no other node can become active. The original "
                            + "file is beside it, and ends in .vault-dr."));
        }
        if (active.isEmpty()) {
            throw new Failure.Retryable("restart " + node,
                    "its server isn't active after a restart; " + documents.restart() + " said " + said(runs),
                    "Restart the server on that node by hand. The step then continues");
        }
        journal.remember(Map.of("restartMillis", millisSince(began, deadline), RESTARTED, snapshot.id()));
        return node;
    }

    /** Continues with a node that a killed attempt has initialised. */
    private DrNode takeOver(DrNode.Other other, Manifest snapshot, Journal journal, Deadline deadline) {
        if (!other.node().toString().equals(journal.remembered().get(INITIALISED))) {
            throw new Failure.Terminal("promote " + other.node(),
                    "it is initialised (status " + other.health().status()
                            + "), but not by this incident; expected a blank node (501)",
                    "If you don't need its data, wipe it with " + documents.wipe());
        }
        if (journal.remembered().containsKey(POSTED)) {
            Optional<Health> settled = deadline.within(SETTLE)
                    .poll(POLL, () -> active(clients.at(cluster, other.node()), snapshot));
            if (settled.isPresent()) {
                return new DrNode.Restored(other.node());
            }
        }
        wipe(other.node(), deadline);
        journal.addFinding("The node was wiped and initialised again, because an earlier attempt was killed.");
        return new DrNode.Blank(other.node());
    }

    private Secret initialise(URI node, Journal journal, Deadline deadline) {
        VaultClient client = clients.at(cluster, node);
        Instant began = deadline.clock().instant();
        journal.remember(INITIALISED, node.toString());
        // One share is enough, because the restore replaces these keys within a minute.
        Secret root = client.initialize(1, 1).rootToken();
        if (!becomes(NodeStatus.ACTIVE, client, deadline)) {
            throw new Failure.Retryable("unseal the blank node " + node,
                    "not active " + UNSEAL.toSeconds() + " s after it was initialised",
                    "Look at its log. Its role needs access to the seal's key");
        }
        journal.remember("initMillis", millisSince(began, deadline));
        return root;
    }

    private void setAuditAside(URI node, Secret root, Manifest snapshot, Journal journal, Deadline deadline) {
        VaultClient client = clients.at(cluster, node);
        Map<String, AuditDevice> declared = client.auditDevices(root);
        if (!AuditDevices.mayClash(declared, snapshot.needs().audit())) {
            return;
        }
        List<Run> runs = commands.run(cluster, documents.withoutAudit(), DOCUMENT);
        if (runs.stream().anyMatch(run -> run.result() == Result.SUCCEEDED)
                && deadline.within(UNSEAL).await(POLL, () -> unaudited(client, root))) {
            journal.remember(WITHOUT_AUDIT, AuditDevices.names(declared));
            journal.addFinding("The snapshot is restored without the audit blocks of the DR node's "
                    + "configuration, because they may differ from home's. After its restart the node uses its "
                    + "audit devices again: " + AuditDevices.names(declared) + ".");
        } else if (AuditDevices.differ(declared, snapshot.needs().audit())) {
            wipe(node, deadline);
            String tried = "start " + node + " without its audit blocks";
            String seen = documents.withoutAudit() + " said " + said(runs) + ", and home has "
                    + AuditDevices.names(declared) + " too, but with other options, so the node would never serve";
            String next = "Remove these blocks from its configuration, restart it, and fail over again";
            throw runs.stream().anyMatch(run -> run.result() == Result.FAILED)
                    ? new Failure.Terminal(tried, seen, next)
                    : new Failure.Retryable(tried, seen, next);
        } else {
            journal.addFinding("If the DR node doesn't start after the restore: " + documents.withoutAudit() + " said "
                    + said(runs) + ". Remove " + AuditDevices.names(declared)
                    + " from its configuration and restart it.");
        }
    }

    /** False while the server is restarting. */
    private static boolean unaudited(VaultClient client, Secret root) {
        return Failure.emptyOn(Failure.class, () -> client.auditDevices(root)).filter(Map::isEmpty).isPresent();
    }

    private void await(Runnable permission, URI node, Deadline deadline) {
        try {
            permission.run();
        } catch (RuntimeException e) {
            try {
                wipe(node, deadline);
            } catch (Failure left) {
                e.addSuppressed(left);
            }
            throw e;
        }
    }

    private void restore(URI node, Secret root, Manifest snapshot, Path archive, Journal journal, Deadline deadline) {
        VaultClient client = clients.at(cluster, node);
        journal.remember(POSTED, snapshot.id());
        Instant began = deadline.clock().instant();
        try {
            client.restore(root, archive, deadline.within(RESTORE).left());
        } catch (Failure.OutcomeUnknown e) {
            // The cluster id shows below whether it worked.
            journal.addFinding("The server didn't answer the restore. Its cluster id showed whether it worked.");
        } catch (Failure.Terminal e) {
            // The server refused the snapshot. Only a blank node can be used again.
            wipe(node, deadline);
            throw e;
        }
        if (deadline.within(RESTORE).poll(POLL, () -> active(client, snapshot)).isEmpty()) {
            throw new Failure.Retryable("restore " + snapshot.id() + " into " + node,
                    "it isn't active with cluster id " + snapshot.clusterId() + "; its status is "
                            + answered(client::health).map(Health::status),
                    "Look at the server's log. It doesn't start if it can't open the file of an audit device");
        }
        journal.remember("restoreMillis", millisSince(began, deadline));
    }

    private void wipe(URI node, Deadline deadline) {
        List<Run> runs = commands.run(cluster, documents.wipe(), DOCUMENT);
        if (!becomes(NodeStatus.NOT_INITIALISED, clients.at(cluster, node), deadline)) {
            throw new Failure.Retryable("wipe " + node,
                    "it isn't blank (501); " + documents.wipe() + " said " + said(runs),
                    "Wipe the node by hand: stop the server, empty its data, start it");
        }
    }

    /** Waits until the node has {@code status}. Returns whether it got there in time. */
    private static boolean becomes(NodeStatus status, VaultClient client, Deadline deadline) {
        return deadline.within(UNSEAL)
                .poll(POLL, () -> answered(client::health).filter(h -> h.meaning() == status))
                .isPresent();
    }

    private static Optional<Health> active(VaultClient client, Manifest snapshot) {
        return answered(client::health).filter(health -> restored(health, snapshot));
    }

    private static Optional<Instant> restarted(VaultClient client, Manifest snapshot, Optional<Instant> before) {
        return active(client, snapshot).flatMap(_ -> answered(client::leader))
                .flatMap(VaultClient.Leader::activeTime)
                .filter(now -> !before.equals(Optional.of(now)));
    }

    private static boolean restored(Health health, Manifest snapshot) {
        return health.meaning() == NodeStatus.ACTIVE && health.clusterId().equals(Optional.of(snapshot.clusterId()));
    }

    /** What the DR node says about its configuration; unknown if none answers within five seconds. */
    public NodeConfiguration node(Deadline deadline) {
        return deadline.within(LOOK).poll(POLL, this::configuration).orElse(NodeConfiguration.UNKNOWN);
    }

    private Optional<NodeConfiguration> configuration() {
        List<Seen> seen = healths();
        return first(seen, h -> h.meaning() == NodeStatus.NOT_INITIALISED).or(() -> first(seen, h -> true))
                .flatMap(it -> answered(clients.at(cluster, it.node())::sealStatus))
                .map(NodeConfiguration.UNKNOWN::saying);
    }

    private record Seen(URI node, Health health) {}

    /** The health of every node that answers. All are asked at once. */
    private List<Seen> healths() {
        return Parallel
                .each(cluster.nodes(), node -> answered(clients.at(cluster, node)::health).map(h -> new Seen(node, h)))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Seen> first(List<Seen> seen, Predicate<Health> condition) {
        return seen.stream().filter(s -> condition.test(s.health())).findFirst();
    }

    /** A node's answer; empty while it doesn't answer, as during a restart. */
    private static <T> Optional<T> answered(Supplier<T> call) {
        return Failure.emptyOn(Failure.Retryable.class, call);
    }

    private static String said(List<Run> runs) {
        return runs.isEmpty()
                ? "no instance has the tag"
                : String.join(", ", runs.stream()
                        .map(run -> run.instance() + (run.result() == Result.SUCCEEDED ? " done" : " " + run.detail()))
                        .toList());
    }

    private static String millisSince(Instant began, Deadline deadline) {
        return Long.toString(Duration.between(began, deadline.clock().instant()).toMillis());
    }
}
