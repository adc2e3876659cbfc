package io.vaultdr.vault;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Sleep;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.VaultClient.Health;
import io.vaultdr.vault.VaultClient.NodeStatus;

import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Finds the active node by asking all nodes at once. Only a 200 from the active node itself counts. After a quorum was
 * lost, standbys still answer 429 and name a dead leader, so the node that a standby names is asked too.
 */
public record LeaderFinder(VaultClients clients) {
    /**
     * How many connections are tried behind one name. With five nodes, this misses one of them once in a thousand
     * times.
     */
    private static final int CONNECTIONS = 30;

    /** The pause before silent nodes are asked again. */
    private static final Duration AGAIN = Duration.ofMillis(500);

    /** The result of asking all nodes. */
    public sealed interface Finding {
        /** The active node, if there is one. */
        default Optional<VaultClient> active() {
            return this instanceof Active(VaultClient node, _) ? Optional.of(node) : Optional.empty();
        }

        /** The nodes that aren't initialised; none if a node is active. */
        default List<URI> blankNodes() {
            return this instanceof NoneActive(List<Answer> answers)
                    ? answers.stream().filter(Answer::blank).map(Answer::node).toList()
                    : List.of();
        }

        /** This node is active. */
        record Active(VaultClient node, Health health) implements Finding {}

        /**
         * No node is active.
         *
         * @param answers the answer of each configured node, then of those that standbys named
         */
        record NoneActive(List<Answer> answers) implements Finding {
            public NoneActive {
                answers = List.copyOf(answers);
            }

            /** Whether no node answered. */
            public boolean silent() {
                return answers.stream().allMatch(answer -> answer.status().isEmpty());
            }

            /** Whether at least one node answered, and all of those are sealed. */
            public boolean sealed() {
                return only(NodeStatus.SEALED);
            }

            /** Whether at least one node answered, and all of those are not initialised. */
            public boolean blank() {
                return only(NodeStatus.NOT_INITIALISED);
            }

            private boolean only(NodeStatus status) {
                return !silent() && answers.stream().flatMap(it -> it.status().stream()).allMatch(status::equals);
            }

            /** What each node said, for people. */
            @Override
            public String toString() {
                return String.join(", ", answers.stream().map(Answer::toString).toList());
            }
        }
    }

    /**
     * What one node said.
     *
     * @param status empty if it didn't answer
     * @param why why there is no answer, or why the leader isn't found behind it
     */
    public record Answer(URI node, Optional<NodeStatus> status, Optional<Failure> why) {
        /** Whether the node says that it isn't initialised. */
        public boolean blank() {
            return status.equals(Optional.of(NodeStatus.NOT_INITIALISED));
        }

        @Override
        public String toString() {
            return status.map(said -> node + " " + said + why.map(it -> " (" + it.seen() + ")").orElse(""))
                    .or(() -> why.map(Failure::seen))
                    .orElse(node + " SILENT");
        }
    }

    private record Asked(VaultClient node, Optional<Health> health, Answer answer, Optional<URI> names) {}

    /**
     * Asks all nodes of {@code cluster}; returns as soon as one is found to be active.
     *
     * @param limit how long to wait for all answers together; a node that hasn't answered by then is silent
     */
    public Finding find(VaultSettings.Cluster cluster, Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        // A standby that answered must not count as silent.
        long half = end - limit.toNanos() / 2;
        BlockingQueue<Asked> answers = new LinkedBlockingQueue<>();
        List<URI> asked = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        List<Answer> heard = new ArrayList<>();
        try {
            for (URI node : cluster.nodes()) {
                ask(cluster, node, answers, asked, threads, half);
            }
            while (heard.size() < asked.size()) {
                Asked next = answers.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null) {
                    break;
                }
                if (next.answer().status().filter(NodeStatus.ACTIVE::equals).isPresent()) {
                    return new Finding.Active(next.node(), next.health().orElseThrow());
                }
                heard.add(next.answer());
                if (next.names().isPresent() && !asked.contains(next.names().get())) {
                    ask(cluster, next.names().get(), answers, asked, threads, half);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.forEach(Thread::interrupt);
        }
        for (URI node : List.copyOf(asked)) {
            if (heard.stream().noneMatch(answer -> answer.node().equals(node))) {
                heard.add(new Answer(node, Optional.empty(),
                        Optional.of(new Failure.Retryable("GET sys/health on " + node, "no answer within " + limit,
                                "Check the node and the network to it"))));
            }
        }
        heard.sort(Comparator.comparingInt(answer -> asked.indexOf(answer.node())));
        return new Finding.NoneActive(heard);
    }

    /**
     * The active node of {@code cluster}. If no node answers, all are asked again: the first handshakes of a new
     * function may take longer than the limit of a connection.
     *
     * @param limit how long to ask, all in all
     * @throws Failure.Retryable if no node is active; it says what each one answered
     */
    public VaultClient require(VaultSettings.Cluster cluster, Duration limit) {
        return require(cluster, limit, Finding.NoneActive::silent);
    }

    /** The same, but it also waits for the end of an election. */
    public VaultClient await(VaultSettings.Cluster cluster, Duration limit) {
        return require(cluster, limit, _ -> true);
    }

    private VaultClient require(VaultSettings.Cluster cluster, Duration limit, Predicate<Finding.NoneActive> again) {
        Clock clock = Clock.systemUTC();
        Deadline deadline = new Deadline(clock, clock.instant().plus(limit));
        Finding found = find(cluster, limit);
        while (found instanceof Finding.NoneActive last && again.test(last) && deadline.left().compareTo(AGAIN) > 0
                && !Thread.currentThread().isInterrupted()) {
            Sleep.on(clock).accept(clock.instant().plus(AGAIN));
            found = find(cluster, deadline.left());
        }
        return switch (found) {
            case Finding.Active(VaultClient node, Health _) -> node;
            case Finding.NoneActive none ->
                throw new Failure.Retryable("find the active node of " + cluster.address(), "none is (" + none + ")",
                        none.answers()
                                .stream()
                                .filter(answer -> answer.status().isPresent())
                                .flatMap(answer -> answer.why().stream())
                                .map(Failure::next)
                                .findFirst()
                                .orElse("Try again once a node is unsealed and leads"));
        };
    }

    private void ask(VaultSettings.Cluster cluster, URI address, BlockingQueue<Asked> answers, List<URI> asked,
            List<Thread> threads, long end) {
        asked.add(address);
        threads.add(
                Thread.ofVirtual().name("health of " + address).start(() -> answers.add(ask(cluster, address, end))));
    }

    /**
     * Asks a node. If a standby names this same address as the leader's, the address belongs to a load balancer that
     * all nodes announce (api_addr). Then new connections are tried, to reach other nodes.
     */
    private Asked ask(VaultSettings.Cluster cluster, URI address, long end) {
        Asked asked = ask(clients.at(cluster, address));
        if (cluster.made().isPresent() && cluster.nodes().size() > 1
                && asked.answer().status().equals(Optional.of(NodeStatus.ACTIVE))) {
            // The addresses are those of several regions' load balancers. The next connection could reach a standby,
            // which answers from its own data.
            return leaderOf(asked.node()).filter(own -> !own.equals(address))
                    .map(own -> ask(clients.at(cluster, own)))
                    .orElse(asked);
        }
        int left = CONNECTIONS;
        while (asked.names().equals(Optional.of(address)) && left > 0 && System.nanoTime() < end) {
            asked = ask(clients.anew(cluster, address));
            left--;
        }
        if (!asked.names().equals(Optional.of(address))) {
            return asked;
        }
        Failure unlisted = new Failure.Retryable("find the leader behind it",
                "its nodes announce this address as their own",
                "List the address of each node as nodes in the configuration, or set api_addr on each to its own");
        return new Asked(asked.node(), asked.health(),
                new Answer(address, asked.answer().status(), Optional.of(unlisted)), Optional.empty());
    }

    private static Asked ask(VaultClient node) {
        URI address = node.address();
        try {
            Health health = node.health();
            return new Asked(node, Optional.of(health),
                    new Answer(address, Optional.of(health.meaning()), Optional.empty()),
                    named(node, health.meaning()));
        } catch (Failure e) {
            return new Asked(node, Optional.empty(), new Answer(address, Optional.empty(), Optional.of(e)),
                    Optional.empty());
        }
    }

    private static Optional<URI> named(VaultClient node, NodeStatus status) {
        return switch (status) {
            case STANDBY, PERFORMANCE_STANDBY, UNHEALTHY_STANDBY -> leaderOf(node);
            case ACTIVE, DR_SECONDARY, NOT_INITIALISED, SEALED, REMOVED, UNKNOWN -> Optional.empty();
        };
    }

    /** The leader that a node names. Empty if its address has another scheme, which may lack TLS. */
    private static Optional<URI> leaderOf(VaultClient node) {
        // The node has reported its status, which is enough if this call fails.
        return Failure.emptyOn(Failure.class, node::leader)
                .flatMap(VaultClient.Leader::address)
                .filter(it -> node.address().getScheme().equals(it.getScheme()));
    }
}
