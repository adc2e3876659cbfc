package io.vaultdr.healing;

import io.vaultdr.failover.Diagnosis;
import io.vaultdr.failover.Evidence;
import io.vaultdr.failover.Gate;
import io.vaultdr.failover.Verdict;
import io.vaultdr.healing.Peers.Peer;
import io.vaultdr.healing.RegionIncident.Phase;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the next step for an active-active cluster, from what is true now. After each step everything is read again,
 * so a run may be killed anywhere. The decisions keep four promises:
 *
 * <ol>
 * <li>A region is replaced only after the leases of its nodes have ended, so they serve no old data.
 * <li>Only unhealthy peers are removed, and only while the other regions hold a healthy majority.
 * <li>A mark lets a node wipe itself only after the leader's configuration no longer has it.
 * <li>Groups shrink and leadership moves only while every peer is a healthy voter.
 * </ol>
 *
 * @param evidence what the other regions say about each absent side
 * @param desired the desired capacity of each group that answers
 * @param marks the marks in the leader's region
 */
record Healing(VaultSettings vault, Instant now, Peers peers, boolean paused, RegionIncident incident, Watch watch,
        Map<Side, List<Evidence>> evidence, Map<Side, Integer> desired, List<Mark> marks) {
    /** For a node to notice the end of its lease, and to stop its server. */
    private static final int MARGIN_SLOTS = 3;

    /** Each attempt pauses writes, and Vault can't choose its next leader. */
    private static final int HAND_OVERS = 3;

    /** One change. */
    sealed interface Step {
        record Store(RegionIncident incident) implements Step {}

        record Remove(String node) implements Step {}

        /** Puts a mark where nodes read it. */
        record Publish(Mark mark) implements Step {}

        /** Sets the desired capacity of a group. RetirePeer lets the instances in and out. */
        record Resize(Side side, int instances) implements Step {}

        /** Lets the leader step down if few clients write, while {@code aside} can't be elected. */
        record LeadHome(String leader, List<String> aside) implements Step {}
    }

    /** How long after their last contact with a leader nodes have certainly stopped serving. */
    static Duration leaseOver(VaultSettings vault) {
        return vault.activeActive().orElseThrow().staleReads().plus(vault.slots().span(MARGIN_SLOTS));
    }

    /** The same with what AWS says. Pages and verdicts don't need that. */
    Healing with(Map<Side, Integer> groups, List<Mark> published) {
        return new Healing(vault, now, peers, paused, incident, watch, evidence, groups, published);
    }

    /** The first step that is due. */
    Optional<Step> next() {
        return confirmRecovery().or(this::carryOn)
                .or(this::open)
                .or(this::takeBack)
                .or(this::grow)
                .or(this::shrink)
                .or(this::leadHome);
    }

    /** The diagnosis of a side. One that other regions reach, but the leader doesn't, is partitioned. */
    Diagnosis.Rule diagnosis(Side side) {
        if (!peers.absent().contains(side)) {
            return Diagnosis.Rule.SERVING;
        }
        if (!absentFor(side, vault.slots().window()) || !absentFor(side, leaseOver(vault))) {
            return Diagnosis.Rule.FADING;
        }
        Diagnosis.Rule seen = Diagnosis.of(evidence.getOrDefault(side, List.of()), vault.slots().lastComplete(now))
                .rule();
        return seen == Diagnosis.Rule.SERVING ? Diagnosis.Rule.PARTITIONED : seen;
    }

    /** Whether to replace a side. */
    Verdict verdict(Side side) {
        return Verdict.of(diagnosis(side), Stream.of(Gate.values()).filter(gate -> applies(gate, side)).toList());
    }

    private boolean applies(Gate gate, Side side) {
        return switch (gate) {
            case STEPPED_DOWN -> vault.stage().compareTo(Stage.OBSERVE) < 0;
            case PAUSED -> paused;
            case INCIDENT_OPEN ->
                incident.phase() == Phase.REMOVING || (incident.phase() == Phase.ASKED && incident.side() != side);
            case COOLING_DOWN -> incident.phase() == Phase.HEALED && !passed(incident.since(), limits().coolDown());
            case REJECTED -> incident.phase() == Phase.REJECTED && incident.side() == side
                    && !passed(incident.since(), limits().askAgainAfter());
            case OBSERVE_ONLY -> vault.stage() == Stage.OBSERVE;
            case DR_NOT_READY -> !peers.survivesWithout(side);
            case LONE_EVIDENCE ->
                evidence.getOrDefault(side, List.of()).stream().filter(it -> it.says() == Evidence.Says.NO).count() < 2;
            case NEEDS_APPROVAL -> vault.stage() == Stage.APPROVAL;
            // No other side takes over, and nothing is lost.
            case NOT_AT_HOME, LOSS_TOO_GREAT -> false;
        };
    }

    /** The survivor that a person chose leads: the other nodes may wipe themselves, and the cluster grows. */
    private Optional<Step> confirmRecovery() {
        if (marks.isEmpty() || marks.getLast().confirmed()) {
            return Optional.empty();
        }
        Mark mark = marks.getLast();
        Mark.Recovery recovery = mark.recovery().orElseThrow();
        // Until the survivor has restarted, old nodes that return can still elect a leader. Its new port shows that it
        // has.
        Optional<Peer> survivor = peers.all()
                .stream()
                .filter(it -> mark.nodes().contains(it.id()) && it.port() == recovery.port())
                .findFirst();
        if (survivor.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(incident.since().getEpochSecond() > mark.at()
                ? new Step.Publish(new Mark(mark.at(), mark.nodes(), mark.recovery(), true))
                : new Step.Store(new RegionIncident(incident.epoch().next(), survivor.get().side(), Phase.GROWING, now,
                        "recovered by " + recovery.by(), List.of(), recovery.lost())));
    }

    private Optional<Step> carryOn() {
        boolean back = !peers.absent().contains(incident.side());
        return switch (incident.phase()) {
            case ASKED -> back ? store(incident.in(Phase.WITHDRAWN, now))
                    : verdict(incident.side()) instanceof Verdict.FailOver
                            ? store(incident.decided(Phase.REMOVING, now, "automatic: DOWN"))
                    : Optional.empty();
            case REJECTED -> back ? store(incident.in(Phase.WITHDRAWN, now)) : Optional.empty();
            case REMOVING -> remove();
            case GROWING -> serving().stream().allMatch(side -> peers.live(side) >= target(side))
                    ? store(incident.in(Phase.HEALED, now))
                    : Optional.empty();
            case WITHDRAWN, HEALED -> Optional.empty();
        };
    }

    private Optional<Step> remove() {
        Side side = incident.side();
        long at = incident.since().getEpochSecond();
        // With the mark, a peer of the same id is a wiped node that has joined again.
        if (marks.stream().anyMatch(mark -> mark.at() == at)) {
            return store(incident.in(Phase.GROWING, now)
                    .withReplaced(Stream.concat(incident.replaced().stream(), Stream.of(side))));
        }
        List<String> left = peers.of(side).stream().map(Peer::id).filter(incident.nodes()::contains).toList();
        if (!left.isEmpty() && peers.absent().contains(side)) {
            return armed() && absentFor(side, leaseOver(vault)) && peers.survivesWithout(side)
                    ? Optional.of(new Step.Remove(left.getFirst()))
                    : Optional.empty();
        }
        List<String> removed = incident.nodes().stream().filter(id -> !left.contains(id)).toList();
        return removed.isEmpty()
                ? store(incident.in(Phase.WITHDRAWN, now))
                : Optional.of(new Step.Publish(new Mark(at, removed, Optional.empty(), true)));
    }

    private Optional<Step> open() {
        for (Side side : incident.phase() == Phase.ASKED ? List.<Side>of() : peers.absent()) {
            Verdict verdict = verdict(side);
            boolean asks = verdict instanceof Verdict.Ask;
            if (asks || verdict instanceof Verdict.FailOver) {
                return store(new RegionIncident(incident.epoch().next(), side, asks ? Phase.ASKED : Phase.REMOVING, now,
                        asks ? verdict.line() : "automatic: DOWN", peers.of(side).stream().map(Peer::id).toList(),
                        incident.replaced()));
            }
        }
        return Optional.empty();
    }

    /** A replaced side counts again when its own share of the nodes votes. */
    private Optional<Step> takeBack() {
        List<Side> away = incident.replaced()
                .stream()
                .filter(side -> peers.live(side) < vault.cluster(side).voters())
                .toList();
        return away.equals(incident.replaced()) ? Optional.empty() : store(incident.withReplaced(away.stream()));
    }

    /** It has no gate: the decision to replace a side was made before. */
    private Optional<Step> grow() {
        return serving().stream()
                .filter(side -> desired.getOrDefault(side, Integer.MAX_VALUE) < target(side))
                .findFirst()
                .map(side -> new Step.Resize(side, target(side)));
    }

    /** One instance at a time, from the largest side. */
    private Optional<Step> shrink() {
        return serving().stream()
                .filter(side -> settledFor(vault.slots().window()) && peers.live(side) > target(side))
                .max(Comparator.comparingInt(peers::live))
                .map(side -> new Step.Resize(side, peers.live(side) - 1));
    }

    private Optional<Step> leadHome() {
        boolean due = incident.replaced().isEmpty() && settledFor(limits().coolDown()) && limits().quietWrites() > 0
                && watch.handOvers() < HAND_OVERS
                // During an upgrade RetirePeer decides who leads.
                && peers.all().stream().map(Peer::version).distinct().count() == 1;
        // Raft chooses the next leader, so only the leader and one node at home keep their votes. Each write still
        // reaches two regions. Vault has no way to keep a peer from voting.
        Stream<Peer> others = Stream.concat(peers.of(Side.HOME).stream().skip(1),
                peers.all().stream().filter(it -> it.side() != Side.HOME && !it.leader()));
        List<String> aside = vault.edition() == Edition.OPENBAO ? others.map(Peer::id).toList() : List.of();
        return peers.leader().filter(it -> due && it.side() != Side.HOME).map(it -> new Step.LeadHome(it.id(), aside));
    }

    /** Whether all peers have been healthy for {@code time}, no side lacks one, and no instance comes or goes. */
    private boolean settledFor(Duration time) {
        return armed() && !paused && peers.steady() && passed(watch.unsteadyAt(), time) && serving().stream()
                .allMatch(
                        side -> peers.live(side) >= target(side) && peers.live(side) == desired.getOrDefault(side, 0));
    }

    boolean absentFor(Side side, Duration time) {
        return passed(watch.absentSince().getOrDefault(side, now), time);
    }

    private List<Side> serving() {
        return Side.ACTIVE_ACTIVE.stream().filter(side -> !incident.replaced().contains(side)).toList();
    }

    private int target(Side side) {
        return side.share(vault.home().made().orElseThrow().nodes(), serving());
    }

    private boolean armed() {
        return vault.stage().compareTo(Stage.APPROVAL) >= 0;
    }

    private boolean passed(Instant since, Duration time) {
        return !since.plus(time).isAfter(now);
    }

    private VaultSettings.ActiveActive limits() {
        return vault.activeActive().orElseThrow();
    }

    private static Optional<Step> store(RegionIncident next) {
        return Optional.of(new Step.Store(next));
    }
}
