package io.vaultdr.healing;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Runbook;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.Sleep;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.workflow.Control.Result;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Brings back an active-active cluster that has lost its majority. Only a person starts it.
 *
 * <ol>
 * <li>It asks all nodes that it reaches what they hold, and chooses the one with the most.
 * <li>It waits until the leases of the other nodes have ended. After that they only run if they can read all marks.
 * <li>It publishes a mark, which is its only change. The other nodes stop. The survivor copies its data, and becomes
 * the only voter. {@link Heal} then lets the cluster grow.
 * </ol>
 *
 * @param members asks the nodes of a side; throws {@link io.vaultdr.model.Failure} if its region doesn't answer
 */
public record Recover(VaultSettings vault, LeaderFinder finder, Function<Side, List<Member>> members, Marks marks,
        Clock clock) {
    private static final Duration FINDING = Duration.ofSeconds(5);
    private static final Duration ASKING = Duration.ofSeconds(60);

    /** A node that was in touch so recently may still have a leader. */
    private static final Duration ELECTION = Duration.ofSeconds(20);

    /**
     * What a node knows about itself. Times are seconds since 1970.
     *
     * @param joinedAt when it got its data; 0 if it is blank
     * @param currentAt until when it holds every write
     * @param applied the index of the last Raft entry that it has applied
     * @param last the index of the last entry in its log
     * @param clusterPort the port for Raft that an earlier recovery gave it, or 0
     * @param unreadable the regions whose marks it can't read
     */
    public record Member(String id, double joinedAt, double currentAt, long applied, long last, int clusterPort,
            List<String> unreadable) {
        /** Security groups allow the ports up to 8219. */
        int nextPort() {
            return clusterPort >= 8211 && clusterPort < 8219 ? clusterPort + 1 : 8211;
        }

        Instant current() {
            return Instant.ofEpochSecond((long) currentAt);
        }
    }

    /** The answer; {@code survivor} is the node that is chosen. */
    public record Answer(Result result, String message, Optional<String> survivor) {
        Answer(Result result, String message) {
            this(result, message, Optional.empty());
        }
    }

    /** What a person asks for. Without a {@code survivor} the answer only says what would happen, and names one. */
    public record Request(String by, Optional<String> survivor) {
        public Request {
            if (by.isBlank() || by.length() > 64) {
                throw new IllegalArgumentException("expected your name as by, 64 characters at the most");
            }
        }
    }

    /**
     * The node with the most data, among those that the cluster hasn't removed. A recovery that has begun keeps its
     * node.
     */
    static Optional<Member> survivor(List<Member> all, List<Mark> marks) {
        return all.stream()
                .filter(it -> it.joinedAt() > 0
                        && marks.stream().noneMatch(mark -> mark.confirmed() && mark.excludes(it.id(), it.joinedAt())))
                // A leader that was cut off may have a long log of entries that were never committed.
                .max(Comparator.comparing((Member it) -> begun(it, marks))
                        .thenComparingLong(Member::applied)
                        .thenComparingLong(Member::last)
                        .thenComparing(Member::id));
    }

    private static boolean begun(Member member, List<Mark> marks) {
        return !marks.isEmpty() && !marks.getLast().confirmed() && marks.getLast().nodes().contains(member.id());
    }

    /**
     * Recovers, or answers why not.
     *
     * @param mayOperate whether the function was called by the alias {@code operate}
     * @throws Failure if the survivor doesn't lead in time; it may be called again
     */
    public Answer run(Request request, boolean mayOperate, Deadline deadline) {
        if (request.survivor().isPresent() && !mayOperate) {
            return new Answer(Result.INVALID,
                    "this alias only says what would happen; call the function as <name>:operate");
        }
        if (leads()) {
            return new Answer(Result.REFUSED, "The cluster has a leader, so there is nothing to recover.");
        }
        Instant asked = clock.instant();
        Map<Side, List<Member>> found = Parallel.answering(vault.sides(), ASKING, "ask the nodes", members);
        List<Member> all = found.values().stream().flatMap(List::stream).toList();
        List<Mark> known = marks.synchronise();
        Optional<Member> chosen = survivor(all, known);
        if (chosen.isEmpty()) {
            return new Answer(Result.REFUSED,
                    "No node with data answers. Restore a snapshot: " + Runbook.of("restore-by-hand"));
        }
        Member survivor = chosen.get();
        Instant contact = all.stream().map(Member::current).max(Comparator.naturalOrder()).orElseThrow();
        if (!begun(survivor, known) && contact.plus(ELECTION).isAfter(asked)) {
            return new Answer(Result.REFUSED, "A node was in touch with a leader at " + contact
                    + ". The cluster may still work, and this region may be cut off. Try again in a minute.");
        }
        Side side = vault.sides()
                .stream()
                .filter(it -> found.getOrDefault(it, List.of()).contains(survivor))
                .findFirst()
                .orElseThrow();
        List<Side> lost = vault.sides().stream().filter(it -> found.getOrDefault(it, List.of()).isEmpty()).toList();
        String plan = """
                Nodes that answer: %s. Regions without any: %s.
                The survivor is %s in %s, at Raft index %d.
                It holds every write until %s. Later writes may be missing.""".formatted(
                all.stream().map(Member::id).toList(), lost.stream().map(it -> vault.cluster(it).region()).toList(),
                survivor.id(), vault.cluster(side).region(), survivor.last(), survivor.current());
        if (request.survivor().isEmpty()) {
            return new Answer(Result.DONE, plan, Optional.of(survivor.id()));
        }
        if (!request.survivor().get().equals(survivor.id())) {
            return new Answer(Result.REFUSED,
                    "Other nodes answer now, so nothing was changed. Run the command again.\n" + plan);
        }
        if (!begun(survivor, known)) {
            Instant safe = contact.plus(Healing.leaseOver(vault));
            if (safe.isAfter(asked)) {
                // A region may return while it waits, so everything is read again.
                Sleep.on(clock).accept(safe.plusSeconds(1));
                return run(request, mayOperate, deadline);
            }
            if (leads()) {
                return new Answer(Result.REFUSED, "The cluster has just elected a leader. Nothing was changed.");
            }
            marks.add(side, List.of(new Mark(clock.instant().getEpochSecond(), List.of(survivor.id()),
                    Optional.of(new Mark.Recovery(request.by(), lost, survivor.nextPort())), false)));
            marks.synchronise();
        }
        if (!deadline.await(Duration.ofSeconds(1), this::leads)) {
            throw new Failure.OutcomeUnknown("recover " + vault.vault(), survivor.id() + " doesn't lead yet",
                    "Look at journalctl -u vault-dr-watch on it. You can run the command again");
        }
        return new Answer(Result.DONE,
                "The cluster serves again. It grows to all its voters, and you get a page when it has them.");
    }

    /** Reads what a recovery needs in the region of {@code side}; fails if no node there could be the survivor. */
    public Member dryRun(Side side) {
        List<Member> all = members.apply(side);
        for (Member member : all) {
            if (!member.unreadable().isEmpty()) {
                throw new Failure.Terminal("check node " + member.id(),
                        "it can't read the marks in " + member.unreadable(),
                        "Open its path to Systems Manager there: ./vault-dr config check lists it");
            }
        }
        return survivor(all, marks.read(side)).orElseThrow(
                () -> new Failure.Terminal("ask the nodes in " + vault.cluster(side).region(), "none with data answers",
                        "Check that Systems Manager reaches them, and that vault-dr-watch runs"));
    }

    private boolean leads() {
        return finder.find(vault.home(), FINDING) instanceof Finding.Active;
    }
}
