package io.vaultdr.cluster;

import io.vaultdr.cluster.NodeGroup.Instance;
import io.vaultdr.cluster.NodeGroup.Lifecycle;
import io.vaultdr.snapshot.Manifest.RestoreNeeds;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which Raft peers and instances of a made cluster may be removed. A node's Raft id is its instance id.
 *
 * <p>
 * A cluster of {@code n} voters needs {@code n / 2 + 1} healthy ones, its quorum. Its fault tolerance is how many
 * healthy voters it can lose without losing the quorum. The decisions keep four promises:
 *
 * <ol>
 * <li>A peer is never removed if the cluster would lose its quorum.
 * <li>If the fault tolerance would fall below one, a removal waits for a replacement that votes, or until the time
 * limit. A peer whose instance no longer exists has no time limit.
 * <li>The group terminates an instance only after its peer was removed. A leader steps down first.
 * <li>During an upgrade, a leader steps down for a newer server only when no other voter has its own version. After a
 * newer server has led, older ones can still win elections but can't serve.
 * </ol>
 *
 * Each decision removes at most one peer or leader. Then the cluster is read again.
 */
final class FaultTolerance {
    /** How long a new node may take until it votes. */
    public static final Duration JOINING = Duration.ofMinutes(30);

    /** How often people are paged again about something that only they can fix. */
    static final Duration REMINDER = Duration.ofHours(1);

    /** A bit more than the time between two runs. */
    static final Duration TICK = Duration.ofSeconds(90);

    private FaultTolerance() {}

    /**
     * A server of the Raft configuration.
     *
     * @param healthy whether autopilot considers it healthy
     * @param aside whether it may not vote until it is promoted
     * @param version its server's version; empty if that doesn't matter
     */
    public record Peer(String id, boolean voter, boolean leader, boolean healthy, boolean aside, String version) {
        /** Whether {@code other} is too old to lead after this one. */
        private boolean newerThan(Peer other) {
            return !version.isEmpty() && !other.version.isEmpty() && RestoreNeeds.newer(version, other.version);
        }
    }

    /** The state of the Raft cluster. */
    public sealed interface Raft {
        /** It has a leader. */
        record Led(List<Peer> peers) implements Raft {
            public Led {
                peers = List.copyOf(peers);
            }

            private Optional<Peer> peer(String id) {
                return peers.stream().filter(it -> it.id().equals(id)).findFirst();
            }

            private long voters() {
                return peers.stream().filter(Peer::voter).count();
            }

            private long healthyVoters() {
                return peers.stream().filter(it -> it.voter() && it.healthy()).count();
            }

            /** How many healthy voters it can lose; negative if the quorum is already lost. */
            public int tolerance() {
                return tolerance(healthyVoters(), voters());
            }

            private int toleranceWithout(Peer gone) {
                return gone.voter() ? tolerance(healthyVoters() - (gone.healthy() ? 1 : 0), voters() - 1) : tolerance();
            }

            private static int tolerance(long healthy, long voters) {
                return (int) (healthy - (voters / 2 + 1));
            }

            /** How many peers could lead after the current leader. */
            private int successors() {
                return peers.stream().filter(Peer::leader).findFirst().map(it -> after(it).size()).orElse(0);
            }

            /**
             * The healthy voters that can lead after {@code leader}. While several older ones vote there are none,
             * because those would win the elections and never serve.
             */
            private List<Peer> after(Peer leader) {
                List<Peer> others = peers.stream().filter(it -> it.voter() && it.healthy() && !it.leader()).toList();
                List<Peer> able = others.stream().filter(it -> !leader.newerThan(it)).toList();
                return others.size() - able.size() > 1 ? List.of() : able;
            }

            /** The newer peers, which must not lead next as long as another one of the leader's version can. */
            private List<String> early(Peer leader) {
                return after(leader).stream().allMatch(it -> it.newerThan(leader))
                        ? List.of()
                        : peers.stream().filter(it -> it.newerThan(leader)).map(Peer::id).toList();
            }

            private Led without(List<String> some) {
                return new Led(peers.stream().filter(it -> !some.contains(it.id())).toList());
            }
        }

        /** It isn't initialised. */
        record Blank() implements Raft {}

        /**
         * Its state is unknown: it has no leader, or the login failed.
         *
         * @param why the reason, for people
         */
        record Unseen(String why) implements Raft {}
    }

    /**
     * Everything that the decisions depend on.
     *
     * @param desired how many instances the group wants
     * @param incident whether a failover is running, during which nothing is removed
     * @param holdLimit how long an instance is held if the fault tolerance would fall below one without it
     * @param announced the instance whose termination has just begun; people are paged if it is held
     * @param elsewhere the peers in other regions, whose instances are in other groups
     */
    public record World(Raft raft, List<Instance> instances, int desired, boolean incident, Duration holdLimit,
            Optional<String> announced, Set<String> elsewhere) {
        public World {
            instances = List.copyOf(instances);
        }
    }

    /** The reason for a decision. Logs, reports and pages use the same word. */
    public enum Rule {
        /** Released: it has no peer. */
        NO_PEER,
        /** Released: the cluster isn't initialised. */
        BLANK,
        /** Released: no instance is in service yet, and a node can only be reached behind the load balancer. */
        FIRST,
        /** Released: its node votes. */
        VOTES,
        /** Held: its node doesn't vote yet. */
        JOINING,
        /** Given up: its node didn't vote in time. */
        LATE,
        /** Removed: it doesn't vote. */
        NON_VOTER,
        /** Removed: a fault tolerance of one or more is left. */
        TOLERABLE,
        /** Removed: the time limit is over, and the cluster keeps its quorum. */
        LIMIT_REACHED,
        /** Removed: its instance no longer exists, and its replacement votes. */
        REPLACED,
        /** Held: without it the fault tolerance would be below one. */
        INTOLERABLE,
        /** Held beyond the time limit: without it there would be no quorum. */
        QUORUM_AT_STAKE,
        /** Held beyond the time limit: it leads, and the other voters are too old to lead after it. */
        NO_SUCCESSOR,
        /** Held: another peer is removed first. */
        ONE_AT_A_TIME,
        /** Held: a failover is running. */
        INCIDENT,
        /** Held: the state of the cluster is unknown. */
        UNSEEN,
        /** Promoted: it was kept from voting while a leader stepped down, and still can't vote. */
        ASIDE,
        /** Kept: its instance no longer exists, but its replacement doesn't vote yet. */
        UNREPLACED,
        /** Kept: it is healthy, but its instance isn't in the group. */
        STRANGER;

        /** The name in metrics and pages. */
        public String words() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** The decision about one node. */
    public sealed interface Decision {
        /** The instance, and the peer of the same id. */
        String node();

        Rule rule();

        /** Whether people are paged now. */
        default boolean page() {
            return false;
        }

        /**
         * It leads, so it steps down before its peer is removed.
         *
         * @param early newer peers that must not lead next, so they can't vote in the meantime
         */
        record StandDown(String node, Rule rule, List<String> early) implements Decision {}

        /** Its peer may vote again. */
        record Promote(String node, Rule rule) implements Decision {}

        /** Its peer is removed. */
        record Remove(String node, Rule rule, boolean page) implements Decision {}

        /** The launch hook puts it into service or gives it up. */
        record Launch(String node, Rule rule, boolean goOn) implements Decision {
            @Override
            public boolean page() {
                return !goOn;
            }
        }

        /** The termination hook releases it. */
        record LetGo(String node, Rule rule) implements Decision {}

        /** The launch hook still holds it. */
        record HoldLaunch(String node, Rule rule) implements Decision {}

        /** The termination hook still holds it. */
        record HoldTermination(String node, Rule rule, boolean page) implements Decision {}

        /** A peer without an instance is kept for now. */
        record Leave(String node, Rule rule) implements Decision {}
    }

    /** Decides about each instance that a hook holds, and about each peer without an instance. */
    public static List<Decision> decide(World world) {
        List<Decision> all = new ArrayList<>();
        for (Instance instance : world.instances()) {
            if (instance.lifecycle() == Lifecycle.LAUNCHING) {
                all.add(launching(world, instance));
            }
        }
        switch (world.raft()) {
            case Raft.Blank _ -> terminating(world).forEach(it -> all.add(new Decision.LetGo(it.id(), Rule.BLANK)));
            case Raft.Unseen _ -> terminating(world).forEach(it -> all.add(hold(world, it, Rule.UNSEEN)));
            case Raft.Led led -> all.addAll(leaving(world, led));
        }
        return List.copyOf(all);
    }

    /**
     * The fault tolerance, never below zero; empty if there is no cluster yet. It is also zero if no other node can
     * lead.
     */
    public static OptionalInt tolerance(Raft raft) {
        return switch (raft) {
            case Raft.Led led -> OptionalInt.of(Math.max(0, Math.min(led.tolerance(), led.successors())));
            case Raft.Blank _ -> OptionalInt.empty();
            case Raft.Unseen _ -> OptionalInt.of(0);
        };
    }

    private static Decision launching(World world, Instance instance) {
        String id = instance.id();
        boolean served = world.instances().stream().anyMatch(it -> it.lifecycle() == Lifecycle.IN_SERVICE);
        return switch (world.raft()) {
            case Raft.Blank _ -> new Decision.Launch(id, Rule.BLANK, true);
            case Raft.Unseen _ ->
                served ? new Decision.HoldLaunch(id, Rule.UNSEEN) : new Decision.Launch(id, Rule.FIRST, true);
            case Raft.Led led -> {
                if (led.peer(id).filter(it -> it.voter() && it.healthy()).isPresent()) {
                    yield new Decision.Launch(id, Rule.VOTES, true);
                }
                boolean late = !world.incident() && instance.held().filter(it -> reached(it, JOINING)).isPresent();
                yield late ? new Decision.Launch(id, Rule.LATE, false) : new Decision.HoldLaunch(id, Rule.JOINING);
            }
        };
    }

    /** Decides about peers that have to be removed, and about instances that wait for that. */
    private static List<Decision> leaving(World world, Raft.Led led) {
        List<Decision> all = new ArrayList<>();
        boolean busy = false;
        for (Instance instance : world.instances()) {
            if (instance.lifecycle() == Lifecycle.IN_SERVICE
                    && led.peer(instance.id()).filter(Peer::aside).isPresent()) {
                all.add(new Decision.Promote(instance.id(), Rule.ASIDE));
            }
        }
        for (Peer peer : gone(world, led)) {
            Decision decision = gone(world, led, peer, busy);
            busy |= changes(decision);
            all.add(decision);
        }
        // Unhealthy ones first, the leader last.
        List<Instance> going = terminating(world).stream()
                .sorted(Comparator
                        .comparing(it -> led.peer(it.id()).map(p -> p.leader() ? 2 : p.healthy() ? 1 : 0).orElse(0)))
                .toList();
        for (Instance instance : going) {
            Decision decision = led.peer(instance.id())
                    .map(peer -> terminating(world, led, instance, peer))
                    .orElseGet(() -> new Decision.LetGo(instance.id(), Rule.NO_PEER));
            if (changes(decision) && busy) {
                decision = hold(world, instance, Rule.ONE_AT_A_TIME);
            }
            busy |= changes(decision);
            all.add(decision);
        }
        return all;
    }

    private static boolean changes(Decision decision) {
        return decision instanceof Decision.Remove || decision instanceof Decision.StandDown;
    }

    static List<Instance> terminating(World world) {
        return world.instances().stream().filter(it -> it.lifecycle() == Lifecycle.TERMINATING).toList();
    }

    /** Peers whose instance no longer exists, or is no longer held. */
    private static List<Peer> gone(World world, Raft.Led led) {
        Set<String> there = world.instances()
                .stream()
                .filter(it -> it.lifecycle() != Lifecycle.LEAVING)
                .map(Instance::id)
                .collect(Collectors.toSet());
        return led.peers()
                .stream()
                .filter(it -> !there.contains(it.id()) && !world.elsewhere().contains(it.id()))
                .toList();
    }

    private static Decision gone(World world, Raft.Led led, Peer peer, boolean busy) {
        String id = peer.id();
        if (peer.healthy()) {
            return new Decision.Leave(id, Rule.STRANGER);
        }
        if (world.incident()) {
            return new Decision.Leave(id, Rule.INCIDENT);
        }
        if (peer.voter() && (led.without(List.copyOf(world.elsewhere())).voters() <= world.desired()
                || led.toleranceWithout(peer) < 0)) {
            return new Decision.Leave(id, Rule.UNREPLACED);
        }
        if (busy) {
            return new Decision.Leave(id, Rule.ONE_AT_A_TIME);
        }
        return new Decision.Remove(id, peer.voter() ? Rule.REPLACED : Rule.NON_VOTER, false);
    }

    private static Decision terminating(World world, Raft.Led led, Instance instance, Peer peer) {
        if (world.incident()) {
            return hold(world, instance, Rule.INCIDENT);
        }
        int left = led.toleranceWithout(peer);
        boolean overdue = instance.held().filter(it -> reached(it, world.holdLimit())).isPresent();
        if (!peer.voter()) {
            return new Decision.Remove(peer.id(), Rule.NON_VOTER, false);
        }
        if (left >= 1 || (overdue && left >= 0)) {
            Rule rule = left >= 1 ? Rule.TOLERABLE : Rule.LIMIT_REACHED;
            if (!peer.leader()) {
                return new Decision.Remove(peer.id(), rule, rule == Rule.LIMIT_REACHED);
            }
            if (led.after(peer).isEmpty()) {
                return hold(world, instance, Rule.NO_SUCCESSOR);
            }
            List<String> early = led.early(peer);
            if (led.without(early).tolerance() >= 0) {
                return new Decision.StandDown(peer.id(), rule, early);
            }
        }
        return hold(world, instance, overdue ? Rule.QUORUM_AT_STAKE : Rule.INTOLERABLE);
    }

    /**
     * Holds the instance. People are paged when its termination begins, at the time limit, and every hour after that.
     */
    private static Decision hold(World world, Instance instance, Rule rule) {
        boolean announced = rule != Rule.ONE_AT_A_TIME && world.announced().filter(instance.id()::equals).isPresent();
        boolean overdue = instance.held()
                .map(it -> it.minus(world.holdLimit()))
                .filter(it -> !it.isNegative())
                .filter(it -> it.toMillis() % REMINDER.toMillis() < TICK.toMillis())
                .isPresent();
        return new Decision.HoldTermination(instance.id(), rule, announced || overdue);
    }

    private static boolean reached(Duration time, Duration limit) {
        return time.compareTo(limit) >= 0;
    }
}
