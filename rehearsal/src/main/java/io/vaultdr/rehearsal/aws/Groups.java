package io.vaultdr.rehearsal.aws;

import io.vaultdr.rehearsal.aws.GroupSpec.Hook;

import org.jspecify.annotations.Nullable;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Auto Scaling groups: capacity over zones, lifecycle hooks, EC2's status checks, replacement, suspended processes and
 * instance refresh, one instance at a time. Time passes in {@link #tick} only.
 *
 * <p>
 * Instances come and go as "How lifecycle hooks work" in the Amazon EC2 Auto Scaling User Guide says. A target is
 * registered after the launch hook, and drained before the termination hook begins. An instance that leaves doesn't
 * count any more, so its replacement is launched beside it.
 */
public final class Groups {
    /**
     * From a launch to the boot script: 29 s from RunInstances to an open port in C. Percival's "EC2 boot time
     * benchmarking" (2021).
     */
    static final Duration BOOT = Duration.ofSeconds(30);

    /** From the end of a machine until its group knows: EC2's status checks run every minute. */
    static final Duration STATUS_CHECK = Duration.ofSeconds(60);

    private static final List<String> PROCESSES = List.of("Launch", "Terminate", "ReplaceUnhealthy", "AZRebalance");

    /** Hears what happens in groups. */
    interface Listener {
        /** A hook holds an instance. */
        void held(Instance instance, Hook hook, String token);

        void changed(Instance instance, String state);

        /** An instance takes clients from now on, or no longer does. */
        void target(Instance instance, List<String> targetGroups, boolean registered);

        /** An instance refresh is {@code Started}, {@code Succeeded} or {@code Failed}. */
        void refreshed(String region, String group, String refresh, String what);
    }

    /** Auto Scaling's words for where an instance is on its way. */
    enum State {
        PENDING_WAIT("Pending:Wait"), IN_SERVICE("InService"), TERMINATING("Terminating"),
        TERMINATING_WAIT("Terminating:Wait"), TERMINATED("Terminated");

        private final String word;

        State(String word) {
            this.word = word;
        }

        /** Whether the instance is in service or on its way there. */
        boolean counts() {
            return this == PENDING_WAIT || this == IN_SERVICE;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /**
     * An instance as a description shows it.
     *
     * @param since when it was launched, or began to leave
     */
    record InstanceView(Instance instance, State state, boolean healthy, Instant since) {}

    /** A group as a description shows it. */
    record View(GroupSpec spec, int desired, List<InstanceView> instances, Set<String> suspended) {}

    /** An instance refresh as a description shows it. */
    record RefreshView(String id, String status, String reason) {}

    private final Machines machines;
    private final LoopbackNetwork network;
    private final Clock clock;
    private final double pace;
    private final Listener listener;
    private final Map<String, Group> groups = new TreeMap<>();
    private final Set<String> lost = new HashSet<>();

    /**
     * Starts without groups.
     *
     * @param pace how much shorter than on AWS the modelled times are, 1 or less
     */
    Groups(Machines machines, LoopbackNetwork network, Clock clock, double pace, Listener listener) {
        this.machines = machines;
        this.network = network;
        this.clock = clock;
        this.pace = pace;
        this.listener = listener;
    }

    /** Makes a group. The next tick launches its first instances. */
    synchronized void add(GroupSpec spec) {
        groups.put(spec.region() + "/" + spec.name(), new Group(spec));
    }

    /** Lets time pass, but not in lost regions. */
    synchronized void tick() {
        Instant now = clock.instant();
        groups.values().stream().filter(group -> !lost.contains(group.spec.region())).forEach(group -> group.tick(now));
    }

    /** What a description of the group shows; empty where there is no such group. */
    synchronized Optional<View> view(String region, String name) {
        return Optional.ofNullable(groups.get(region + "/" + name))
                .map(group -> new View(group.spec, group.desired,
                        group.members.stream()
                                .map(it -> new InstanceView(it.instance, it.state, !it.unhealthy, it.activity))
                                .toList(),
                        Set.copyOf(group.suspended)));
    }

    /** The instances of a group with their states, in the order of their launches. */
    public Map<Instance, String> instances(String region, String name) {
        Map<Instance, String> states = new LinkedHashMap<>();
        view(region, name).ifPresent(view -> view.instances.forEach(it -> states.put(it.instance, it.state.word)));
        return states;
    }

    /** The instances of all groups whose machines run. */
    synchronized List<Instance> running() {
        return members().map(it -> it.instance).filter(it -> machines.runs(it.id())).toList();
    }

    private Stream<Member> members() {
        return groups.values().stream().flatMap(group -> List.copyOf(group.members).stream());
    }

    /** Sets how many instances are wanted. */
    synchronized void capacity(String region, String name, int desired) {
        Group group = group(region, name);
        if (desired < group.spec.min() || desired > group.spec.max()) {
            throw Refused.invalid("New SetDesiredCapacity value " + desired + " is not between min " + group.spec.min()
                    + " and max " + group.spec.max());
        }
        group.desired = desired;
    }

    /** Suspends or resumes processes; all of them where none is named. */
    synchronized void suspend(String region, String name, List<String> processes, boolean stop) {
        if (!PROCESSES.containsAll(processes)) {
            throw Refused.invalid(processes + ": expected some of " + PROCESSES);
        }
        List<String> named = processes.isEmpty() ? PROCESSES : processes;
        Set<String> suspended = group(region, name).suspended;
        if (stop) {
            suspended.addAll(named);
        } else {
            named.forEach(suspended::remove);
        }
    }

    /** Ends a hook's hold on an instance. */
    synchronized void complete(String region, String name, String hook, String instance, boolean proceeds) {
        Group group = group(region, name);
        group.resolved(group.waiting(hook, instance), proceeds, clock.instant());
    }

    /** Lets a hook's time begin again. */
    synchronized void heartbeat(String region, String name, String hook, String instance) {
        Group group = group(region, name);
        Member member = group.waiting(hook, instance);
        member.deadline = clock.instant().plus(group.holding(member).orElseThrow().heartbeat());
    }

    /** Ends an instance on request, whatever is suspended. */
    synchronized void terminate(String region, String instance, boolean decrement) {
        Member member = members().filter(it -> it.instance.id().equals(instance) && it.instance.region().equals(region))
                .findFirst()
                .orElseThrow(() -> Refused.invalid("Instance Id not found - No instance " + instance));
        Group group = group(region, member.instance.group());
        group.desired -= decrement ? 1 : 0;
        if (member.state.counts()) {
            group.leave(member, clock.instant());
        }
    }

    /** Takes a zone or a region away: its machines are off, and none is launched there until it is restored. */
    public synchronized void lose(String place) {
        lost.add(place);
        members().map(it -> it.instance)
                .filter(it -> it.zone().equals(place) || it.region().equals(place))
                .forEach(it -> machines.end(it.id()));
    }

    /** Brings a region back: its machines start again, with the disks that they had. */
    synchronized void restore(String region) {
        lost.remove(region);
        members().filter(it -> it.booted && it.instance.region().equals(region) && !machines.runs(it.instance.id()))
                .forEach(it -> machines.launch(it.instance));
    }

    /** Sets what the group launches from now on, as a new value of the launch template's parameter does. */
    public synchronized void image(String region, String name, String image) {
        group(region, name).image = image;
    }

    /** Begins to replace every instance of the group, one after the other; returns the id of the refresh. */
    synchronized String refresh(String region, String name) {
        Group group = group(region, name);
        if (group.refresh != null && group.refresh.runs()) {
            throw new Refused(400, "InstanceRefreshInProgress", "a refresh of " + name + " runs");
        }
        group.refresh = new Refresh(group);
        listener.refreshed(region, name, group.refresh.id, "Started");
        return group.refresh.id;
    }

    synchronized Optional<RefreshView> newestRefresh(String region, String name) {
        return Optional.ofNullable(group(region, name).refresh).map(it -> new RefreshView(it.id, it.status, it.reason));
    }

    private Group group(String region, String name) {
        Group group = groups.get(region + "/" + name);
        if (group == null) {
            throw Refused.invalid("AutoScalingGroup name not found - no group " + name);
        }
        return group;
    }

    private Duration times(Duration onAws) {
        return Duration.ofMillis(Math.round(onAws.toMillis() * pace));
    }

    /** An instance on its way. */
    private static final class Member {
        private final Instance instance;
        private final Instant boots;
        private State state = State.PENDING_WAIT;
        private Instant since;

        /** When its launch or its termination began. */
        private Instant activity;

        private Instant deadline = Instant.MAX;
        private boolean booted;
        private boolean unhealthy;
        private @Nullable Instant deadSince;

        private Member(Instance instance, Instant now, Instant boots) {
            this.instance = instance;
            this.boots = boots;
            this.since = now;
            this.activity = now;
        }
    }

    private final class Group {
        private final GroupSpec spec;
        private final List<Member> members = new ArrayList<>();
        private final Set<String> suspended = new TreeSet<>();
        private int desired;
        private String image;
        private @Nullable Refresh refresh;

        private Group(GroupSpec spec) {
            this.spec = spec;
            this.desired = spec.desired();
            this.image = spec.image();
        }

        private void tick(Instant now) {
            List.copyOf(members).forEach(member -> move(member, now));
            if (refresh != null) {
                refresh.tick(now);
            }
            int wanted = desired + (refresh == null ? 0 : refresh.extra());
            while (counted().size() < wanted && !suspended.contains("Launch") && !perZone().isEmpty()) {
                launch(now);
            }
            while (counted().size() > wanted && !suspended.contains("Terminate")) {
                leave(oldestOfTheFullestZone(_ -> true), now);
            }
        }

        /** The instances that make up its size: in service and healthy, or on their way there. */
        private List<Member> counted() {
            return members.stream()
                    .filter(it -> it.state.counts())
                    .filter(it -> !it.unhealthy || !spec.launchesFirst())
                    .toList();
        }

        private boolean replaced() {
            return counted().stream().filter(it -> it.state == State.IN_SERVICE).count() >= desired;
        }

        /** How many instances count in each zone that takes launches. */
        private Map<String, Integer> perZone() {
            Map<String, Integer> perZone = new LinkedHashMap<>();
            spec.zones().stream().filter(zone -> !lost.contains(zone)).forEach(zone -> perZone.put(zone, 0));
            counted().forEach(it -> perZone.computeIfPresent(it.instance.zone(), (_, count) -> count + 1));
            return perZone;
        }

        private Member oldestOfTheFullestZone(Predicate<Member> which) {
            Map<String, Integer> perZone = perZone();
            return counted().stream()
                    .filter(which)
                    .min(Comparator.<Member>comparingInt(it -> -perZone.getOrDefault(it.instance.zone(), 0))
                            .thenComparing(it -> it.boots))
                    .orElseThrow();
        }

        private void launch(Instant now) {
            String emptiest = perZone().entrySet().stream().min(Map.Entry.comparingByValue()).orElseThrow().getKey();
            String id = "i-0%016x".formatted(ThreadLocalRandom.current().nextLong());
            Instance instance = new Instance(id, spec.region(), emptiest, spec.name(), network.next(spec.region()),
                    spec.tags(), image);
            Member member = new Member(instance, now, now.plus(times(spec.boot())));
            members.add(member);
            hold(member, State.PENDING_WAIT, now);
        }

        /** The hook that holds an instance in its present state. */
        private Optional<Hook> holding(Member member) {
            return spec.hooks()
                    .stream()
                    .filter(it -> member.state == (it.launching() ? State.PENDING_WAIT : State.TERMINATING_WAIT))
                    .findFirst();
        }

        private void enter(Member member, State state, Instant now) {
            member.state = state;
            member.since = now;
            listener.changed(member.instance, state.toString());
        }

        /** Lets a hook hold an instance. Without a hook the instance goes on at once. */
        private void hold(Member member, State state, Instant now) {
            member.state = state;
            holding(member).ifPresentOrElse(hook -> {
                enter(member, state, now);
                member.deadline = now.plus(hook.heartbeat());
                listener.held(member.instance, hook, UUID.randomUUID().toString());
            }, () -> resolved(member, true, now));
        }

        private Member waiting(String hook, String instance) {
            return members.stream()
                    .filter(it -> it.instance.id().equals(instance))
                    .filter(it -> holding(it).map(Hook::name).equals(Optional.of(hook)))
                    .findFirst()
                    .orElseThrow(() -> Refused.invalid(
                            "No active Lifecycle Action found with instance ID " + instance + " and hook " + hook));
        }

        /** A hook lets an instance go on, or gives its launch up. */
        private void resolved(Member member, boolean proceeds, Instant now) {
            if (member.state == State.TERMINATING_WAIT) {
                machines.end(member.instance.id());
                members.remove(member);
                enter(member, State.TERMINATED, now);
            } else if (proceeds) {
                listener.target(member.instance, spec.targetGroups(), true);
                enter(member, State.IN_SERVICE, now);
            } else {
                if (refresh != null && refresh.runs()) {
                    refresh.over("Failed", "the launch of " + member.instance.id() + " was given up", "Failed");
                }
                leave(member, now);
            }
        }

        private void leave(Member member, Instant now) {
            boolean took = member.state == State.IN_SERVICE;
            member.activity = now;
            enter(member, State.TERMINATING, now);
            if (took) {
                listener.target(member.instance, spec.targetGroups(), false);
            } else {
                hold(member, State.TERMINATING_WAIT, now);
            }
        }

        private void move(Member member, Instant now) {
            if (!member.booted && !now.isBefore(member.boots) && member.state.counts()) {
                member.booted = true;
                machines.launch(member.instance);
            }
            switch (member.state) {
                case PENDING_WAIT, TERMINATING_WAIT -> {
                    if (!now.isBefore(member.deadline)) {
                        resolved(member, holding(member).orElseThrow().continues(), now);
                    }
                }
                case IN_SERVICE -> checkHealth(member, now);
                case TERMINATING -> {
                    if (!now.isBefore(member.since.plus(times(spec.draining())))) {
                        hold(member, State.TERMINATING_WAIT, now);
                    }
                }
                case TERMINATED -> {}
            }
        }

        private void checkHealth(Member member, Instant now) {
            if (!member.booted || machines.runs(member.instance.id())) {
                return;
            }
            if (member.deadSince == null) {
                member.deadSince = now;
            }
            member.unhealthy |= !now.isBefore(member.deadSince.plus(times(STATUS_CHECK)));
            if (member.unhealthy && !suspended.contains("ReplaceUnhealthy") && !suspended.contains("Terminate")
                    && (!spec.launchesFirst() || replaced())) {
                leave(member, now);
            }
        }
    }

    private final class Refresh {
        private final String id = UUID.randomUUID().toString();
        private final Group group;
        private final Set<String> left = new TreeSet<>();
        private String status = "InProgress";
        private String reason = "";
        private @Nullable Member leaving;

        private Refresh(Group group) {
            this.group = group;
            group.counted().forEach(member -> left.add(member.instance.id()));
        }

        private boolean runs() {
            return status.equals("InProgress");
        }

        /** One instance more than wanted, while a new one is launched before an old one goes. */
        private int extra() {
            return runs() && group.spec.launchesFirst() && leaving == null && !left.isEmpty() ? 1 : 0;
        }

        private void tick(Instant now) {
            if (!runs()) {
                return;
            }
            if (leaving != null && leaving.state == State.TERMINATED) {
                leaving = null;
            }
            List<Member> counted = group.counted();
            boolean complete = counted.size() >= group.desired + extra()
                    && counted.stream().allMatch(it -> it.state == State.IN_SERVICE);
            left.retainAll(counted.stream().map(it -> it.instance.id()).toList());
            if (leaving != null || !complete) {
                return;
            }
            if (left.isEmpty()) {
                over("Successful", "", "Succeeded");
                return;
            }
            leaving = group.oldestOfTheFullestZone(it -> left.contains(it.instance.id()));
            left.remove(leaving.instance.id());
            group.leave(leaving, now);
        }

        private void over(String newStatus, String newReason, String event) {
            status = newStatus;
            reason = newReason;
            listener.refreshed(group.spec.region(), group.spec.name(), id, event);
        }
    }
}
