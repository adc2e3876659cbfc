package io.vaultdr.workflow;

import io.vaultdr.failover.Assessment;
import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.failover.Incident.StepRecord;
import io.vaultdr.failover.Ledger;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Loss;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.model.StepName;
import io.vaultdr.promotion.LastSeen;
import io.vaultdr.promotion.PilotLight;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.recovery.ArchiveFile;
import io.vaultdr.recovery.RestoreFit;
import io.vaultdr.recovery.RestoreFit.Mismatch;
import io.vaultdr.recovery.SnapshotChoice;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Failover.Prefer;
import io.vaultdr.snapshot.AuditDevices;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.RestoreEffects;
import io.vaultdr.vault.Login;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Restores a snapshot of home into a blank DR node. If no node is running, the first one is started
 * ({@link PilotLight}). The configuration prefers the newest proven snapshot or the newest one
 * ({@link SnapshotChoice}). A damaged snapshot is skipped. If an older one loses more than was accepted, a person is
 * asked.
 *
 * <p>
 * It runs in parallel with {@link Fence}. Only the restore itself makes a second cluster with home's data, so that
 * waits until the ledger says that Fence is done.
 *
 * @param proofs the proofs in the same bucket
 * @param pilotLight starts the first node; empty if one is always running
 * @param settings the loss that is accepted without asking, and which snapshot is preferred
 * @param standby reads how the DR server is configured, which a dry run does
 * @param scratch a directory with room for the archive
 */
public record Promote(Ledger ledger, Catalog catalog, Proofs proofs, Optional<PilotLight> pilotLight,
        SnapshotPromotion promotion, VaultSettings.Failover settings, Supplier<NodeConfiguration> standby, Path scratch)
        implements Step {
    private static final Logger LOG = LoggerFactory.getLogger(Promote.class);
    static final String SNAPSHOT = "snapshot";
    static final String CLUSTER_ID = "clusterId";
    static final String NONCE = "nonce";
    static final String NODE = "node";
    static final String NAMESPACES = "namespaces";
    static final String DECISION = "decision";

    /** Home's audit devices; missing if it had none. */
    static final String AUDIT = "audit";

    private static final String LOGIN = "login-";

    /** Longer than the time-out of Fence in the state machine. */
    private static final Duration FENCING = Duration.ofMinutes(6);

    private static final Duration LOOK = Duration.ofMillis(100);

    /** An automatic failover never goes back further than this. */
    private static final int LOOK_BACK = 50;

    @Override
    public StepName name() {
        return StepName.PROMOTE;
    }

    /** It runs again after a person was asked. */
    @Override
    public boolean settled(StepRecord finished) {
        return "DONE".equals(finished.result().get(DECISION));
    }

    @Override
    public Map<String, String> perform(Work work) {
        if (!work.dryRun()) {
            pilotLight.ifPresent(it -> it.start(work, work.deadline()));
        }
        Epoch lineage = ledger.state().lineage();
        Optional<Manifest> begun = Optional.ofNullable(work.remembered().get(SNAPSHOT))
                .flatMap(id -> SnapshotChoice.candidates(catalog, lineage, LOOK_BACK)
                        .stream()
                        .filter(it -> it.id().equals(id))
                        .findFirst());
        // A dry run hasn't restored anything, and a pilot light has no node yet.
        if (begun.isPresent() && !work.dryRun() && promotion.findNode(begun.get(),
                work.deadline()) instanceof SnapshotPromotion.DrNode.Restored restored) {
            URI restarted = promotion.restart(restored.node(), begun.get(), work, work.deadline());
            return done(work, begun.get(), restarted);
        }
        if (work.dryRun() && catalog.newest(1).isEmpty()) {
            // A new vault may have no snapshot yet. An alarm watches that.
            return Map.of(DECISION, "DONE", SNAPSHOT, "none yet");
        }
        Proofs seen = proofs.remembering();
        // In a dry run a pilot light has no node that could be asked.
        NodeConfiguration node = work.dryRun() && pilotLight.isPresent()
                ? NodeConfiguration.UNKNOWN
                : promotion.node(work.deadline());
        Map<String, String> unfit = new LinkedHashMap<>();
        Chosen chosen = choose(first(lineage, seen), seen, work, node, unfit)
                .or(() -> choose(SnapshotChoice.candidates(catalog, lineage, LOOK_BACK), seen, work, node, unfit))
                .orElseThrow(() -> noneIsSound(lineage, unfit));
        unfit.forEach((why, id) -> work.addFinding("Snapshot " + id + " and others like it are skipped. " + why));
        work.addFinding("Snapshot " + chosen.snapshot().id() + " is chosen: " + chosen.why() + ".");
        AuditDevices.warning(chosen.snapshot().needs().audit().values())
                .ifPresent(warning -> work.addFinding("If the node doesn't start after the restore: " + warning + "."));
        RestoreEffects.sentences(chosen.snapshot(), List.of(seen)).forEach(work::addFinding);
        // Counted up to the moment that a person accepted. If home still serves some clients, the loss grows, and they
        // would be asked again and again.
        Loss foreseen = loss(chosen.snapshot(), served(work.incident()), ledger.assessment());
        if (!work.dryRun() && tooGreat(foreseen, work.incident())) {
            return ask(work, chosen.snapshot(), foreseen, unfit.keySet());
        }
        if (work.dryRun()) {
            if (!unfit.isEmpty()) {
                throw new Failure.Terminal("rehearse the promotion",
                        "the DR node can't restore the newest snapshot. " + String.join(" ", unfit.keySet()),
                        "Until that is fixed, a failover restores the older " + chosen.snapshot().id());
            }
            return dryRun(chosen.snapshot(), work.deadline());
        }
        work.remember(SNAPSHOT, chosen.snapshot().id());
        URI promoted = promotion.promote(chosen.snapshot(), chosen.archive(), () -> awaitFence(work), work,
                work.deadline());
        return done(work, chosen.snapshot(), promoted);
    }

    /**
     * Waits until Fence is done.
     *
     * @throws Ledger.StaleEpochException when the incident was closed before that
     */
    private void awaitFence(Work work) {
        Epoch epoch = work.incident().epoch();
        if (work.deadline().within(FENCING).poll(LOOK, () -> fenced(epoch)).isEmpty()) {
            throw new Failure.Retryable("restore the snapshot",
                    "Fence has to be done first, and isn't after " + FENCING.toMinutes() + " minutes",
                    "Look at Fence's log. This step is repeated with a blank node");
        }
    }

    private Optional<Map<String, String>> fenced(Epoch epoch) {
        Optional<Incident> read;
        try {
            read = ledger.incident(epoch);
        } catch (Failure.Retryable e) {
            LOG.warn("The ledger doesn't say yet whether Fence is done: {}", e.getMessage());
            return Optional.empty();
        }
        return read.filter(it -> it.outcome() == Outcome.OPEN)
                .orElseThrow(() -> new Ledger.StaleEpochException(
                        "promote in incident " + epoch + ": it was closed before Fence was done"))
                .finished(StepName.FENCE);
    }

    private Map<String, String> dryRun(Manifest snapshot, Deadline deadline) {
        if (pilotLight.isPresent()) {
            return Map.of(DECISION, "DONE", SNAPSHOT, snapshot.id(), "desired",
                    Integer.toString(pilotLight.get().dryRun()));
        }
        if (promotion.findNode(snapshot, deadline) instanceof SnapshotPromotion.DrNode.Blank blank) {
            return Map.of(DECISION, "DONE", SNAPSHOT, snapshot.id(), NODE, blank.node().toString(), "configuration",
                    configuration());
        }
        throw new Failure.Terminal("rehearse the promotion", "no DR node is blank (501)",
                "Look what is on it. A warm standby must not be initialised");
    }

    private String configuration() {
        try {
            NodeConfiguration read = standby.get();
            return "audit devices " + read.audit().keySet() + ", plugins " + read.plugins().keySet();
        } catch (Failure e) {
            return "unknown: " + e.getMessage();
        }
    }

    private Map<String, String> done(Work work, Manifest snapshot, URI node) {
        Instant served = served(work.incident());
        Optional<Assessment> last = ledger.assessment();
        Instant seen = last.filter(it -> it.side() == Side.HOME).flatMap(Assessment::lastServed).orElse(served);
        Loss loss = loss(snapshot, seen.isAfter(served) ? seen : served, last);
        work.addFinding("Lost: writes after " + snapshot.takenAt() + ", at most " + LastSeen.words(loss)
                + ". Tokens, secret ids and leases that were created after it don't exist any more.");
        work.addFinding("Valid again: tokens, secret ids, leases and secrets that were revoked or deleted after "
                + snapshot.takenAt() + ". Revoke them again if that matters.");
        ArchiveFile.delete(ArchiveFile.in(scratch, snapshot));
        Map<String, String> result = new TreeMap<>();
        result.put(DECISION, "DONE");
        result.put(SNAPSHOT, snapshot.id());
        result.put(CLUSTER_ID, snapshot.clusterId());
        result.put(NONCE, snapshot.nonce());
        result.put(NODE, node.toString());
        result.put(NAMESPACES, String.join(" ", snapshot.needs().sealedNamespaces()));
        result.put("takenAt", snapshot.takenAt().toString());
        result.put("lossSeconds", Long.toString(loss.time().toSeconds()));
        if (!snapshot.needs().audit().isEmpty()) {
            result.put(AUDIT, AuditDevices.names(snapshot.needs().audit()));
        }
        result.put("lossEntries", loss.entries().isPresent() ? Long.toString(loss.entries().getAsLong()) : "unknown");
        for (Login.Intent intent : List.of(Login.Intent.VERIFY, Login.Intent.GROW)) {
            snapshot.login(intent).ifPresent(version -> result.put(LOGIN + intent, version));
        }
        return result;
    }

    /** The version of a login's secret that the promoted cluster knows. */
    static Optional<String> login(Work work, Login.Intent intent) {
        return Optional.ofNullable(work.incident().steps().get(StepName.PROMOTE))
                .map(it -> it.result().get(LOGIN + intent));
    }

    /**
     * Asks a person.
     *
     * @param unfit why newer snapshots can't be restored
     */
    private Map<String, String> ask(Work work, Manifest snapshot, Loss loss, Set<String> unfit) {
        String reason = "LOSS_TOO_GREAT: the newest good snapshot "
                + (unfit.isEmpty() ? "" : "that the DR node can restore ") + "is " + snapshot.id()
                + ", and restoring it loses at most " + LastSeen.words(loss)
                + (unfit.isEmpty() ? "" : ". To lose less, do this before you approve: " + String.join(" ", unfit));
        work.change(incident -> incident.withPredictedLoss(loss, incident.lastServed())
                .withApproval(new Approval.Needed(List.of(reason))));
        return Map.of(DECISION, "ASK", SNAPSHOT, snapshot.id());
    }

    private boolean tooGreat(Loss loss, Incident incident) {
        Duration accepted = incident.approval() instanceof Approval.Approved approved
                && approved.acceptedLoss().time().compareTo(settings.acceptedLoss()) > 0
                        ? approved.acceptedLoss().time()
                        : settings.acceptedLoss();
        return loss.time().compareTo(accepted) > 0;
    }

    /** When home last served before the incident opened, or while a person was asked. */
    private static Instant served(Incident incident) {
        return incident.lastServed().orElse(incident.openedAt());
    }

    private static Loss loss(Manifest snapshot, Instant served, Optional<Assessment> last) {
        return new LastSeen(served, last.map(Assessment::lastIndex).orElse(OptionalLong.empty())).lostBy(snapshot);
    }

    private record Chosen(Manifest snapshot, Path archive, String why) {}

    /** The newest few, if the preferred one is among them; otherwise more. */
    private List<Manifest> first(Epoch lineage, Proofs seen) {
        return settings.prefer() == Prefer.LESS_LOSS
                ? SnapshotChoice.candidates(catalog, lineage, SnapshotChoice.FEW)
                : SnapshotChoice.candidates(catalog, lineage, seen, LOOK_BACK);
    }

    /**
     * Fetches the first snapshot that can be used.
     *
     * @param unfit gets one snapshot for each reason why {@code node} can't restore it
     */
    private Optional<Chosen> choose(List<Manifest> candidates, Proofs seen, Work work, NodeConfiguration node,
            Map<String, String> unfit) {
        for (SnapshotChoice choice : SnapshotChoice.order(candidates, seen, settings.prefer())) {
            Manifest candidate = choice.snapshot();
            Optional<Mismatch> never = RestoreFit.refusal(candidate.needs(), node);
            if (never.isPresent()) {
                unfit.putIfAbsent(never.get().sentence(), candidate.id());
                continue;
            }
            Path file = ArchiveFile.makeRoom(scratch, candidate);
            // A dry run a moment ago has often left the file there.
            Optional<String> wrong = ArchiveFile.fetch(catalog, candidate, file);
            if (wrong.isEmpty()) {
                return Optional.of(new Chosen(candidate, file, choice.why()));
            }
            work.addFinding("Snapshot " + candidate.id() + " is damaged in " + catalog.region() + " (" + wrong.get()
                    + "). Another one is used.");
        }
        return Optional.empty();
    }

    private Failure noneIsSound(Epoch lineage, Map<String, String> unfit) {
        if (!unfit.isEmpty()) {
            return new Failure.Terminal("choose a snapshot to restore", "the DR node can't restore any of the newest "
                    + LOOK_BACK + ". " + String.join(" ", unfit.keySet()), "Fix that, then fail over again");
        }
        return new Failure.Terminal(
                "choose a snapshot to restore", "none of the newest " + LOOK_BACK + " in " + catalog.region()
                        + " is undamaged and of lineage " + lineage,
                "Restore by hand from another bucket or version: docs/runbooks/restore-by-hand.md");
    }
}
