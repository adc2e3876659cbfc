package io.vaultdr.cluster;

import io.vaultdr.cluster.FaultTolerance.Decision;
import io.vaultdr.cluster.FaultTolerance.Peer;
import io.vaultdr.cluster.FaultTolerance.Raft;
import io.vaultdr.cluster.FaultTolerance.Rule;
import io.vaultdr.cluster.FaultTolerance.World;
import io.vaultdr.cluster.NodeGroup.Instance;
import io.vaultdr.cluster.NodeGroup.Lifecycle;
import io.vaultdr.failover.Pager;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.vault.CachedSession;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.Autopilot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Replaces the nodes of a made cluster. A new instance goes into service when its node votes. An old one is terminated
 * after its Raft peer was removed. Peers without an instance are removed. {@link FaultTolerance} decides, and this
 * class acts.
 *
 * <p>
 * Each run reads the group and Raft again, so it may run twice or be killed. It also reads them again after each
 * change. One run removes at most one peer, and lets at most one leader step down.
 *
 * <p>
 * Raft has no way to choose the next leader. So a peer that must not lead loses its vote for some seconds.
 */
public final class RetirePeer {
    private static final Logger LOG = LoggerFactory.getLogger(RetirePeer.class);

    private static final Duration FINDING = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(500);

    /** Usually an election takes a second or two. */
    private static final Duration ELECTION = Duration.ofSeconds(20);

    /** Autopilot decides every ten seconds who may vote. */
    private static final Duration AUTOPILOT = Duration.ofSeconds(25);

    /** The rules that hold an instance because of the cluster's state. */
    private static final Set<Rule> HOLDING = EnumSet.of(Rule.INTOLERABLE, Rule.QUORUM_AT_STAKE, Rule.NO_SUCCESSOR,
            Rule.INCIDENT, Rule.UNSEEN);

    private final VaultSettings settings;
    private final Side side;
    private final VaultSettings.Cluster cluster;
    private final VaultSettings.Made made;
    private final Ports ports;
    private final VaultMetrics metrics;
    private final Clock clock;

    /** Kept between runs, because there is one every minute. */
    private final CachedSession session;

    /**
     * What it uses.
     *
     * @param incident asks the ledger whether a failover is running; throws {@link Failure} if it can't be read
     */
    public record Ports(LeaderFinder finder, Login login, NodeGroup group, BooleanSupplier incident, Pager pager) {}

    /** For the cluster on {@code side}, which the CDK app has made. */
    public RetirePeer(VaultSettings settings, Side side, Ports ports, VaultMetrics metrics, Clock clock) {
        this.settings = settings;
        this.side = side;
        this.cluster = settings.cluster(side);
        this.made = cluster.made().orElseThrow();
        this.ports = ports;
        this.metrics = metrics;
        this.clock = clock;
        this.session = new CachedSession(node -> ports.login().to(cluster, node, Intent.RETIRE));
    }

    /**
     * The result of a run.
     *
     * @param tolerance how many voters the cluster can lose; empty if there is no cluster yet
     * @param decided the rule that decided about each node
     * @param done what was done, a sentence each
     * @param problems what couldn't be checked, a sentence each
     */
    public record Report(OptionalInt tolerance, Map<String, Rule> decided, List<String> done, List<String> problems) {}

    /**
     * Reads the group and Raft, decides and acts.
     *
     * @param announced the instance whose termination has just begun
     * @param dryRun whether it only checks and changes nothing
     * @throws Failure the first failure, after everything else was done
     */
    public Report run(Optional<String> announced, boolean dryRun, Deadline deadline) {
        Work work = new Work(announced, deadline);
        World world = work.look();
        List<Decision> decisions = FaultTolerance.decide(world);
        if (dryRun) {
            ports.pager().receivers();
            if (world.raft() instanceof Raft.Blank) {
                ports.login().check(cluster, Intent.RETIRE);
            }
            work.throwFirstFailure();
            return work.report(world, decisions);
        }
        if (decisions.stream().anyMatch(RetirePeer::changesRaft) && work.lock.take()) {
            // Another region may have changed something just before.
            world = work.look();
            decisions = FaultTolerance.decide(world);
        }
        Optional<Decision> change = work.next(decisions);
        while (change.isPresent() && work.change(change.get())) {
            world = work.look();
            decisions = FaultTolerance.decide(world);
            change = work.next(decisions);
        }
        for (Decision decision : decisions) {
            work.settle(world, decision);
        }
        work.lock.release();
        Report report = work.report(world, decisions);
        LOG.info("Decided: {}, done: {}", report.decided(), report.done());
        publish(decisions, report);
        work.throwFirstFailure();
        return report;
    }

    private static boolean changesRaft(Decision decision) {
        return decision instanceof Decision.Remove || decision instanceof Decision.StandDown
                || decision instanceof Decision.Promote;
    }

    /**
     * Lets the leader of an active-active cluster step down. Does nothing while another region changes the cluster, or
     * if a peer isn't healthy.
     *
     * @param aside the peers that must not lead next; they can't vote for some seconds
     * @throws Failure if no other node leads afterwards
     */
    public void handOver(String leader, List<String> aside, Deadline deadline) {
        Work work = new Work(Optional.empty(), deadline);
        if (work.lock.take() && work.raft() instanceof Raft.Led(List<Peer> peers)
                && peers.stream().allMatch(it -> it.healthy() && it.leader() == it.id().equals(leader))) {
            work.change(new Decision.StandDown(leader, Rule.TOLERABLE, aside));
        }
        work.lock.release();
        work.throwFirstFailure();
    }

    private void publish(List<Decision> decisions, Report report) {
        List<Measure> measures = new ArrayList<>();
        measures.add(Measure.count("PeersHeld",
                (double) decisions.stream()
                        .filter(it -> it instanceof Decision.HoldTermination)
                        .filter(it -> HOLDING.contains(it.rule()))
                        .count()));
        measures.add(Measure.count("PeersToRetire",
                (double) decisions.stream().filter(it -> it instanceof Decision.Leave).count()));
        report.tolerance().ifPresent(left -> measures.add(Measure.count("FaultTolerance", left)));
        metrics.publish(measures);
    }

    /** One run. */
    private final class Work {
        private final Optional<String> announced;
        private final Deadline deadline;
        private final List<String> done = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();
        private final List<Failure> failures = new ArrayList<>();
        private final Set<String> promoted = new HashSet<>();
        private final Set<String> elsewhere = new HashSet<>();
        private final MembershipLock lock;
        private boolean stoodDown;
        private boolean removed;

        Work(Optional<String> announced, Deadline deadline) {
            this.announced = announced;
            this.deadline = deadline;
            this.lock = new MembershipLock(settings.activeActive().isPresent(),
                    () -> new ClusterRecords(session.at(ports.finder().require(cluster, FINDING))), deadline);
        }

        Report report(World world, List<Decision> decisions) {
            Map<String, Rule> rules = new TreeMap<>();
            decisions.forEach(it -> rules.put(it.node(), it.rule()));
            return new Report(FaultTolerance.tolerance(world.raft()), Map.copyOf(rules), List.copyOf(done),
                    List.copyOf(problems));
        }

        void throwFirstFailure() {
            if (!failures.isEmpty()) {
                throw failures.getFirst();
            }
        }

        World look() {
            NodeGroup.Seen seen = ports.group().read();
            Raft raft = raft();
            return new World(raft, held(seen.instances()), seen.desired(), incident(), made.holdLimit(), announced,
                    Set.copyOf(elsewhere));
        }

        private Raft raft() {
            return switch (ports.finder().find(cluster, FINDING)) {
                case Finding.Active(VaultClient node, _) -> {
                    try {
                        List<VaultClient.RaftServer> servers = node.raftConfiguration(session.at(node).token());
                        servers.stream()
                                .filter(it -> settings.activeActive()
                                        .filter(regions -> regions.sideOf(it.address()) != side)
                                        .isPresent())
                                .forEach(it -> elsewhere.add(it.nodeId()));
                        yield new Raft.Led(peers(node, servers));
                    } catch (Failure e) {
                        failures.add(e);
                        yield new Raft.Unseen(problem("read the peers", e));
                    }
                }
                case Finding.NoneActive none when none.blank() -> new Raft.Blank();
                case Finding.NoneActive none -> {
                    problems.add("No node is active: " + none);
                    yield new Raft.Unseen(none.toString());
                }
            };
        }

        private List<Instance> held(List<Instance> instances) {
            if (instances.stream().noneMatch(Work::hooked)) {
                return instances;
            }
            Map<String, Instant> since = new HashMap<>();
            attempt("read since when instances are held", () -> since.putAll(ports.group().heldSince()));
            Instant now = clock.instant();
            return instances.stream()
                    .map(it -> it
                            .heldFor(Optional.ofNullable(since.get(it.id())).map(then -> Duration.between(then, now))))
                    .toList();
        }

        private static boolean hooked(Instance instance) {
            return instance.lifecycle() == Lifecycle.LAUNCHING || instance.lifecycle() == Lifecycle.TERMINATING;
        }

        /**
         * Whether a failover is running. If the ledger can't be read, none can be running at home, because its steps
         * need the ledger. In the DR region this must be known before anything is removed.
         */
        private boolean incident() {
            try {
                return ports.incident().getAsBoolean();
            } catch (Failure e) {
                problem("ask whether a failover is running", e);
                if (side == Side.DR) {
                    failures.add(e);
                }
                return side == Side.DR;
            }
        }

        /** The next change that this run may make. */
        Optional<Decision> next(List<Decision> decisions) {
            return deadline.passed() || !lock.held()
                    ? Optional.empty()
                    : decisions.stream()
                            .filter(it -> (it instanceof Decision.StandDown && !stoodDown)
                                    || (it instanceof Decision.Remove && !removed))
                            .findFirst();
        }

        /** Makes a change. Returns whether it worked. */
        boolean change(Decision decision) {
            return attempt(decision.rule() + " " + decision.node(), () -> {
                if (decision instanceof Decision.StandDown leader) {
                    stoodDown = true;
                    demote(leader.early());
                    try {
                        standDown(leader);
                    } finally {
                        // If this run is killed before that, the next one promotes them.
                        leader.early().forEach(this::promote);
                    }
                    deadline.within(AUTOPILOT).await(POLL, () -> voting(leader.early(), true));
                } else {
                    removed = true;
                    remove(decision);
                }
            });
        }

        /** Keeps peers from voting, so that none of them is elected. */
        private void demote(List<String> early) {
            if (early.isEmpty()) {
                return;
            }
            VaultClient active = ports.finder().require(cluster, FINDING);
            List<String> aside = active.autopilotState(session.at(active).token()).nonVoters();
            early.stream().filter(it -> !aside.contains(it)).forEach(it -> changeVote("demote", it));
            if (!deadline.within(AUTOPILOT).await(POLL, () -> voting(early, false))) {
                early.forEach(this::promote);
                throw new Failure.Retryable("keep " + early + " from leading before the older nodes are gone",
                        "it still votes after " + AUTOPILOT.toSeconds() + " s",
                        "The next run tries again within a minute");
            }
        }

        private void promote(String node) {
            if (promoted.add(node)) {
                changeVote("promote", node);
            }
        }

        private void changeVote(String change, String node) {
            callLeader(session -> session.node()
                    .write(session.token(), "sys/storage/raft/" + change, Map.of("server_id", node)));
        }

        /** Whether all of {@code nodes} vote, or none of them does. */
        private boolean voting(List<String> nodes, boolean vote) {
            VaultClient active = ports.finder().require(cluster, FINDING);
            return active.raftConfiguration(session.at(active).token())
                    .stream()
                    .filter(it -> nodes.contains(it.nodeId()))
                    .allMatch(it -> it.voter() == vote);
        }

        private void standDown(Decision decision) {
            callLeader(session -> session.node().stepDown(session.token()));
            did("%s led and has stepped down (%s)", decision);
            // A new leader needs some seconds until it has heard from all the others.
            Optional<List<Peer>> settled = deadline.within(ELECTION)
                    .poll(POLL, () -> ledByAnother(decision.node())
                            .filter(peers -> peers.stream().filter(Peer::voter).allMatch(Peer::healthy)));
            if (settled.isEmpty() && ledByAnother(decision.node()).isEmpty()) {
                throw new Failure.Retryable("let " + decision.node() + " step down",
                        "no other node leads after " + ELECTION.toSeconds() + " s",
                        "The next run tries again within a minute. Check whether the other voters are healthy");
            }
        }

        private void remove(Decision decision) {
            callLeader(session -> session.node().removePeer(session.token(), decision.node()));
            did("peer %s is removed (%s)", decision);
            pageIfDue(decision, "it was held for more than " + made.holdLimit().toMinutes()
                    + " min, so its peer is removed now. The cluster still has a quorum, but can't lose another node.");
        }

        /** Calls the active node. If there is no answer, the next reading shows whether it worked. */
        private void callLeader(Consumer<Login.Session> call) {
            try {
                call.accept(session.at(ports.finder().require(cluster, FINDING)));
            } catch (Failure.OutcomeUnknown e) {
                LOG.warn("The state is read again: {}", e.getMessage());
            }
        }

        /** Does what doesn't change the Raft configuration. */
        void settle(World world, Decision decision) {
            attempt(decision.rule() + " " + decision.node(), () -> {
                switch (decision) {
                    // The next run does this.
                    case Decision.StandDown _,Decision.Remove _ -> keep(world, decision.node());
                    case Decision.Promote(String node, _) -> {
                        if (lock.held()) {
                            promote(node);
                        }
                    }
                    case Decision.HoldTermination(String node, Rule rule, _) -> {
                        ports.group().heartbeat(made.terminationHook(), node);
                        pageIfDue(decision, explained(rule, world));
                    }
                    case Decision.HoldLaunch(String node, _) -> ports.group().heartbeat(made.launchHook(), node);
                    case Decision.LetGo(String node, _) -> {
                        ports.group().complete(made.terminationHook(), node, true);
                        did("instance %s may be terminated (%s)", decision);
                    }
                    case Decision.Launch(String node, _, boolean goOn) -> {
                        ports.group().complete(made.launchHook(), node, goOn);
                        did(goOn ? "instance %s goes into service (%s)" : "instance %s is given up (%s)", decision);
                        pageIfDue(decision,
                                "its node didn't vote within " + FaultTolerance.JOINING.toMinutes()
                                        + " min, so it is given up. The group starts another one. A running "
                                        + "instance refresh stops.");
                    }
                    case Decision.Leave(String node, Rule rule) -> LOG.info("Peer {} stays: {}", node, rule);
                }
            });
        }

        private void keep(World world, String node) {
            if (FaultTolerance.terminating(world).stream().anyMatch(it -> it.id().equals(node))) {
                ports.group().heartbeat(made.terminationHook(), node);
            }
        }

        private void pageIfDue(Decision decision, String text) {
            if (decision.page()) {
                String subject = settings.vault() + ": " + side + " node " + decision.node() + ": "
                        + decision.rule().words();
                ports.pager()
                        .page(new Pager.Page(subject,
                                "Instance " + decision.node() + " in " + cluster.region() + ": " + text, "peers-held"));
            }
        }

        private void did(String sentence, Decision decision) {
            done.add(sentence.formatted(decision.node(), decision.rule()));
        }

        private String problem(String what, Failure e) {
            String problem = what + ": " + Objects.requireNonNull(e.getMessage());
            LOG.warn("Not everything could be done: {}", problem);
            problems.add(problem);
            return problem;
        }

        /** Continues with the rest if something fails. */
        private boolean attempt(String what, Runnable call) {
            try {
                call.run();
                return true;
            } catch (Failure e) {
                failures.add(e);
                problem(what, e);
                return false;
            }
        }
    }

    private static String explained(Rule rule, World world) {
        return switch (rule) {
            case INTOLERABLE -> "it should be terminated, but is held: without it the cluster couldn't "
                    + "lose another node. It is terminated when a replacement votes, or after "
                    + world.holdLimit().toMinutes() + " min.";
            case QUORUM_AT_STAKE -> "it should be terminated, but is held beyond the time limit: without "
                    + "it the cluster would lose its quorum. Bring other nodes back. AWS terminates it anyway "
                    + "when its hook reaches the maximum age.";
            case NO_SUCCESSOR -> "it leads and should be terminated, but is held: voters of an older "
                    + "version would win the next election and couldn't serve. It is terminated when at most "
                    + "one of them is left and another node of its own version votes.";
            case INCIDENT -> "it should be terminated, but is held, because a failover is running.";
            default -> "it should be terminated, but is held, because the state of the "
                    + "cluster is unknown and it may be needed for the quorum. "
                    + (world.raft() instanceof Raft.Unseen(String why) ? why : "");
        };
    }

    /** The peers, if another node leads since {@code former} stepped down. */
    private Optional<List<Peer>> ledByAnother(String former) {
        if (!(ports.finder().find(cluster, FINDING) instanceof Finding.Active(VaultClient node, _))) {
            return Optional.empty();
        }
        try {
            return Optional.of(peers(node, node.raftConfiguration(session.at(node).token())))
                    .filter(peers -> peers.stream().anyMatch(it -> it.leader() && !it.id().equals(former)));
        } catch (Failure e) {
            // Calls fail while there is no leader.
            LOG.info("There is no new leader yet: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private List<Peer> peers(VaultClient node, List<VaultClient.RaftServer> servers) {
        Autopilot state = node.autopilotState(session.at(node).token());
        return servers.stream()
                .map(it -> new Peer(it.nodeId(), it.voter(), it.leader(), state.healthyServers().contains(it.nodeId()),
                        state.nonVoters().contains(it.nodeId()),
                        // Vault has no way to keep a peer from voting.
                        settings.edition() == Edition.OPENBAO ? state.versions().getOrDefault(it.nodeId(), "") : ""))
                .toList();
    }
}
