package io.vaultdr.cli;

import io.vaultdr.model.Failure;
import io.vaultdr.promotion.Capacity;
import io.vaultdr.promotion.LastSeen;
import io.vaultdr.promotion.NodeCommands;
import io.vaultdr.promotion.RestoreGuards;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.promotion.SnapshotPromotion.DrNode;
import io.vaultdr.promotion.Voters;
import io.vaultdr.recovery.ArchiveFile;
import io.vaultdr.recovery.RestoreFit;
import io.vaultdr.recovery.RestoreFit.Consequence;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Directories;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.AuditDevices;
import io.vaultdr.snapshot.Canary;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.RestoreEffects;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.NodeStatus;
import io.vaultdr.vault.VaultClients;

import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Restores a chosen snapshot into the one blank node of a cluster, as a failover does, and lets the other nodes join.
 * If it is interrupted, the same command continues: the node and the journal show how far it came.
 *
 * @param name the cluster's name, {@code <vault>-<side>}
 * @param scratch the folder for the archive and the journal
 */
record ClusterRestore(String name, Tools tools, Path scratch, PrintWriter out) {
    private static final Duration LOOK = Duration.ofSeconds(5);

    /**
     * What it works with.
     *
     * @param obstacles what else may change the vault now, a sentence each
     * @param lastSeen how far the data had come, as far as somebody knows
     * @param commands restarts and wipes the given node
     * @param capacity the cluster's Auto Scaling group; empty: a person starts the other nodes
     */
    record Tools(VaultSettings.Cluster cluster, VaultSettings.Edition edition, VaultClients clients, Login login,
            List<? extends SnapshotStore> stores, List<? extends Proofs> proofs, Supplier<List<String>> obstacles,
            Supplier<Optional<LastSeen>> lastSeen, BiFunction<URI, PrintWriter, NodeCommands> commands,
            SnapshotPromotion.Documents documents, Optional<Capacity> capacity, Clock clock) {}

    /**
     * Restores snapshot {@code id}.
     *
     * @param confirmed asks a person, and is given the cluster's name
     * @return one of {@link ExitCode}
     */
    int restore(String id, Predicate<String> confirmed, Duration timeout) {
        Manifest snapshot = tools.stores()
                .stream()
                .flatMap(store -> store.committed(id).stream())
                .findFirst()
                .orElseThrow(() -> new UsageError(id + ": there is no such snapshot; the newest are "
                        + String.join(", ", tools.stores().getFirst().newestIds(5))));
        describe(snapshot);
        Path journalFile = scratch.resolve(name + "-" + id + ".journal.json");
        RestoreJournal journal = new RestoreJournal(journalFile, out);
        boolean resumed = !journal.remembered().isEmpty();
        Finding nodes = new LeaderFinder(tools.clients()).find(tools.cluster(), LOOK);
        Optional<VaultClient> blank = blank(nodes);
        NodeConfiguration target = blank.map(VaultClient::sealStatus)
                .map(known(snapshot)::saying)
                .orElse(NodeConfiguration.UNKNOWN);
        RestoreFit.mismatches(snapshot.needs(), target)
                .stream()
                .filter(misfit -> misfit.rule().consequence() != Consequence.NEVER_SERVES)
                .forEach(misfit -> out.println("  note     " + misfit.sentence()));
        List<String> refusals = tools.obstacles().get();
        if (refusals.isEmpty() && !resumed) {
            refusals = RestoreGuards.refusals(snapshot, tools.edition().name().toLowerCase(Locale.ROOT), nodes, target);
        }
        if (!refusals.isEmpty()) {
            out.println("Refused; nothing was done:");
            refusals.forEach(refusal -> out.println("  - " + refusal));
            return ExitCode.NO;
        }
        if (resumed) {
            out.println("This restore began earlier and was interrupted. It continues where it stopped.");
        }
        if (!confirmed.test(name)) {
            out.println("Not confirmed; nothing was done.");
            return ExitCode.NO;
        }
        Deadline deadline = new Deadline(tools.clock(), tools.clock().instant().plus(timeout));
        Path archive = scratch.resolve(id + ".snap");
        URI node = promote(snapshot, archive, journal,
                Optional.ofNullable(journal.remembered().get(SnapshotPromotion.INITIALISED))
                        .map(URI::create)
                        .or(() -> blank.map(VaultClient::address))
                        .orElseThrow(),
                deadline);
        checkCanary(snapshot, node);
        grow(snapshot, deadline);
        Directories.delete(archive);
        Directories.delete(journalFile);
        RestoreEffects.shut(snapshot.needs().sealedNamespaces()).ifPresent(out::println);
        out.println(name + " serves " + id + ". The snapshot's tokens, recovery keys and policies are valid now.");
        return ExitCode.OK;
    }

    /** What was known of a DR node when the snapshot was taken. */
    private NodeConfiguration known(Manifest snapshot) {
        return snapshot.standby().filter(_ -> name.equals(snapshot.vault() + "-dr")).orElse(NodeConfiguration.UNKNOWN);
    }

    private void describe(Manifest snapshot) {
        Manifest.RestoreNeeds needs = snapshot.needs();
        out.println("Snapshot   " + snapshot.id() + ", taken " + snapshot.takenAt());
        out.println("  index    " + snapshot.index() + " of cluster " + snapshot.clusterId());
        out.println("  needs    " + needs.edition() + " " + needs.version() + " or newer, seal " + needs.sealType());
        if (!needs.audit().isEmpty()) {
            out.println("  audit    " + String.join(", ", AuditDevices.targets(needs.audit().values()))
                    + " must be writable on the node, or its server stops after the restore");
        }
        out.println("  loses    " + tools.lastSeen()
                .get()
                .map(seen -> "at most " + LastSeen.words(seen.lostBy(snapshot)) + ", as of " + seen.at())
                .orElse("everything written after " + snapshot.takenAt() + "; it is not known how much"));
        RestoreEffects.sentences(snapshot, tools.proofs()).forEach(effect -> out.println("  outside  " + effect));
        out.println("  revives  tokens, secret ids and leases that were revoked after the snapshot");
        out.println("Into       " + name + " (" + tools.cluster().nodes() + ")");
    }

    private Optional<VaultClient> blank(Finding nodes) {
        return nodes instanceof Finding.NoneActive(var answers)
                ? answers.stream()
                        .filter(answer -> answer.status().equals(Optional.of(NodeStatus.NOT_INITIALISED)))
                        .map(answer -> tools.clients().at(tools.cluster(), answer.node()))
                        .findFirst()
                : Optional.empty();
    }

    private URI promote(Manifest snapshot, Path archive, RestoreJournal journal, URI target, Deadline deadline) {
        SnapshotPromotion promotion = new SnapshotPromotion(tools.cluster(), tools.documents(), tools.clients(),
                tools.commands().apply(target, out));
        if (journal.remembered().containsKey(SnapshotPromotion.POSTED)
                && promotion.findNode(snapshot, deadline) instanceof DrNode.Restored(URI node)) {
            return promotion.restart(node, snapshot, journal, deadline);
        }
        fetch(snapshot, archive);
        out.println("Restoring into " + target);
        // No fence to wait for: a person confirmed.
        return promotion.promote(snapshot, archive, () -> {}, journal, deadline);
    }

    private void fetch(Manifest snapshot, Path archive) {
        for (SnapshotStore store : tools.stores()) {
            if (store.committed(snapshot.id()).isEmpty()) {
                continue;
            }
            out.println("Downloading the snapshot from " + store.region() + " and checking it");
            Optional<String> wrong = ArchiveFile.fetch(store, snapshot, archive);
            if (wrong.isEmpty()) {
                return;
            }
            out.println("  it is damaged there: " + wrong.get());
        }
        throw new Failure.Terminal("download snapshot " + snapshot.id(), "no bucket has an undamaged copy",
                "Look for an earlier version of the object: docs/runbooks/restore-by-hand.md");
    }

    private void checkCanary(Manifest snapshot, URI node) {
        try (Login.Session session = tools.login()
                .to(tools.cluster().login(), tools.clients().at(tools.cluster(), node), Login.Intent.VERIFY,
                        snapshot.login(Login.Intent.VERIFY))) {
            Canary.check(session.node(), session.token(), snapshot.nonce(),
                    "Don't let clients use the node; check which snapshot was restored");
            out.println("The canary that was written just before the snapshot is there.");
        }
    }

    private void grow(Manifest snapshot, Deadline deadline) {
        int voters = tools.cluster().voters();
        if (tools.capacity().isPresent()) {
            if (tools.capacity().get().size().desired() < voters) {
                tools.capacity().get().want(voters);
            }
            out.println("The Auto Scaling group starts " + voters + " instances; each joins by itself.");
        } else if (voters > 1) {
            out.println("▶ Start the other nodes now, without data; each joins by itself.");
        }
        AtomicLong shown = new AtomicLong();
        new Voters(tools.cluster(), new LeaderFinder(tools.clients()), tools.login())
                .await(snapshot.login(Login.Intent.GROW), deadline, now -> {
                    if (shown.getAndSet(now) != now) {
                        out.println("  " + now + " of " + voters + " nodes vote");
                    }
                });
    }
}
