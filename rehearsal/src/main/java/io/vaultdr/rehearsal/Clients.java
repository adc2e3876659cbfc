package io.vaultdr.rehearsal;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import io.vaultdr.model.Side;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * The clients of the vault. Writers ask where the vault's DNS record points to and write a new numbered key there;
 * readers read one key all the time. At the end every acknowledged write is looked for on the serving side.
 *
 * <p>
 * A client tries the nodes of a side in turn, as behind a load balancer, and never the other side.
 */
public final class Clients implements AutoCloseable {
    /** After this time a client gives an attempt up. Real clients have time-outs of their own. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final String MOUNT = "clients";

    /** How many keys are looked for at the same time. */
    private static final int AT_ONCE = 4;

    /**
     * One attempt to write or read.
     *
     * @param took until the answer, or until the client gave up
     */
    public record Attempt(Instant at, Side side, String key, boolean succeeded, Duration took) {
        Instant end() {
            return at.plus(took);
        }
    }

    /**
     * What became of the writes.
     *
     * @param acknowledged writes that a server confirmed
     * @param lost acknowledged writes that the serving side doesn't have; empty when they couldn't be looked for
     * @param oldestLost when the oldest lost write was confirmed
     */
    public record Writes(int acknowledged, OptionalInt lost, Optional<Instant> oldestLost) {}

    /**
     * What the clients of one kind saw.
     *
     * @param longestGap the longest time without a success of any of them
     */
    public record Seen(int clients, int attempts, int errors, Duration longestGap) {}

    /** The clients' AppRole credentials. */
    public record Login(String roleId, String secretId) {
        @Override
        public String toString() {
            return "Login[roleId=" + roleId + ", secretId=[secret]]";
        }
    }

    private final HttpClient http;
    private final IntFunction<Side> dns;
    private final Function<Side, List<URI>> nodes;
    private final Duration pause;
    private final Queue<Attempt> writes = new ConcurrentLinkedQueue<>();
    private final Queue<Attempt> reads = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile Instant started = Instant.MAX;
    private volatile Optional<Instant> stopped = Optional.empty();

    /**
     * Makes clients that don't work yet.
     *
     * @param trust holds the servers' certificate authority
     * @param dns the side that a client uses now, by its number from 1 on
     * @param nodes the addresses of a side's nodes, as clients reach them
     * @param pause between two attempts of a client
     */
    public Clients(SSLContext trust, IntFunction<Side> dns, Function<Side, List<URI>> nodes, Duration pause) {
        this.http = VaultApi.client(trust, PATIENCE);
        this.dns = dns;
        this.nodes = nodes;
        this.pause = pause;
    }

    /** Sets up the clients' engine, policy and AppRole as an operator does; {@code root} has all rights. */
    public static Login setUp(VaultApi root) throws IOException {
        root.expect("POST", "sys/mounts/" + MOUNT, Map.of("type", "kv"));
        root.expect("POST", "sys/policies/acl/" + MOUNT,
                Map.of("policy", "path \"clients/*\" { capabilities = [\"create\", \"read\", \"update\"] }"));
        if (!root.expect("GET", "sys/auth", Map.of()).path("data").has("approle/")) {
            root.expect("POST", "sys/auth/approle", Map.of("type", "approle"));
        }
        String role = "auth/approle/role/" + MOUNT;
        root.expect("POST", role, Map.of("token_policies", MOUNT, "token_ttl", "1h", "token_max_ttl", "4h"));
        return new Login(root.expect("GET", role + "/role-id", Map.of()).at("/data/role_id").asText(),
                root.expect("POST", role + "/secret-id", Map.of()).at("/data/secret_id").asText());
    }

    /** Starts {@code count} writers and as many readers. */
    public void start(int count, Login login) {
        started = Instant.now();
        for (int i = 1; i <= count; i++) {
            String name = "client-" + i;
            int number = i;
            threads.add(Thread.ofVirtual()
                    .name(name)
                    .start(untilInterrupted(() -> work(number, writes, new Client(login), n -> name + "/" + n,
                            n -> Map.of("value", n)))));
            // All readers read the first key that was written.
            threads.add(Thread.ofVirtual()
                    .name("reader-" + i)
                    .start(untilInterrupted(
                            () -> work(number, reads, new Client(login), _ -> firstKey(), _ -> Map.of()))));
        }
    }

    private String firstKey() {
        return writes.stream().filter(Attempt::succeeded).findFirst().map(Attempt::key).orElse("");
    }

    /** Writes or reads one key after the other. An empty key is skipped; without values it reads. */
    private void work(int number, Queue<Attempt> attempts, Client client, IntFunction<String> keys,
            IntFunction<Map<String, Integer>> values) throws InterruptedException {
        for (int n = 1; stopped.isEmpty(); n++) {
            String key = keys.apply(n);
            if (!key.isEmpty()) {
                Side side = dns.apply(number);
                Instant start = Instant.now();
                boolean succeeded = client.status(side, key, values.apply(n)) / 100 == 2;
                attempts.add(new Attempt(start, side, key, succeeded, Duration.between(start, Instant.now())));
            }
            Thread.sleep(pause);
        }
    }

    public Seen written() {
        return seen(writes);
    }

    public Seen read() {
        return seen(reads);
    }

    private Seen seen(Queue<Attempt> attempts) {
        return new Seen(threads.size() / 2, attempts.size(),
                (int) attempts.stream().filter(it -> !it.succeeded()).count(),
                longestGap(started, List.copyOf(attempts), stopped.orElseGet(Instant::now)));
    }

    /** The longest pauses that the clients of {@code side} saw between two moments. */
    Pauses.Pause pause(Side side, Instant from, Instant to) {
        Function<Queue<Attempt>, Long> gap = all -> longestGap(from,
                all.stream().filter(it -> it.side() == side && it.end().isAfter(from) && it.at().isBefore(to)).toList(),
                to).toMillis();
        return new Pauses.Pause(gap.apply(reads), gap.apply(writes));
    }

    /** All writes until now, in the order in which they ended. */
    public List<Attempt> attempts() {
        return List.copyOf(writes);
    }

    /** The first write after {@code time} that {@code side} acknowledged. */
    public Optional<Attempt> firstAcknowledged(Side side, Instant time) {
        return after(side, time).filter(Attempt::succeeded).min(Comparator.comparing(Attempt::end));
    }

    /** The first attempt after {@code time} to write on {@code side}. */
    public Optional<Attempt> firstAttempt(Side side, Instant time) {
        return after(side, time).min(Comparator.comparing(Attempt::at));
    }

    private Stream<Attempt> after(Side side, Instant time) {
        return writes.stream().filter(attempt -> attempt.side() == side && attempt.at().isAfter(time));
    }

    /**
     * The longest time without a success. The time before the first success and after the last one only counts where an
     * attempt failed in it.
     */
    static Duration longestGap(Instant start, List<Attempt> attempts, Instant stop) {
        List<Attempt> sorted = attempts.stream().sorted(Comparator.comparing(Attempt::end)).toList();
        if (sorted.isEmpty()) {
            return Duration.ZERO;
        }
        List<Instant> bounds = new ArrayList<>();
        if (!sorted.getFirst().succeeded()) {
            bounds.add(start);
        }
        sorted.stream().filter(Attempt::succeeded).map(Attempt::end).forEach(bounds::add);
        if (!sorted.getLast().succeeded()) {
            bounds.add(stop);
        }
        return IntStream.range(1, bounds.size())
                .mapToObj(i -> Duration.between(bounds.get(i - 1), bounds.get(i)))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Stops the clients and waits for their last attempts. */
    public void stop() {
        stopped = stopped.or(() -> Optional.of(Instant.now()));
        for (Thread client : threads) {
            try {
                client.join(PATIENCE.multipliedBy(4));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Looks for every acknowledged write on {@code side}. Call {@link #stop} first. */
    public Writes lookForAll(Side side, Login login) {
        List<Attempt> acknowledged = writes.stream().filter(Attempt::succeeded).toList();
        var client = new Client(login);
        var lost = new ConcurrentLinkedQueue<Instant>();
        var unknown = new AtomicBoolean();
        try (var pool = Executors.newFixedThreadPool(AT_ONCE)) {
            for (Attempt write : acknowledged) {
                pool.execute(() -> {
                    // When a side doesn't answer, each look takes seconds: one is enough.
                    Optional<Boolean> found = unknown.get() ? Optional.empty() : client.has(side, write.key());
                    if (found.isEmpty()) {
                        unknown.set(true);
                    } else if (!found.get()) {
                        lost.add(write.end());
                    }
                });
            }
        }
        return new Writes(acknowledged.size(), unknown.get() ? OptionalInt.empty() : OptionalInt.of(lost.size()),
                lost.stream().min(Comparator.naturalOrder()));
    }

    @Override
    public void close() {
        stop();
        http.shutdownNow();
    }

    /** One client. The one that looks for writes is shared by threads. */
    private final class Client {
        private final Login login;
        private final AtomicInteger node = new AtomicInteger();
        private volatile String token = "";

        Client(Login login) {
            this.login = login;
        }

        /** Whether a key exists; empty when no node says so. */
        Optional<Boolean> has(Side side, String key) {
            return IntStream.range(0, 5)
                    .map(_ -> status(side, key, Map.of()))
                    .filter(status -> status == 200 || status == 404)
                    .mapToObj(status -> status == 200)
                    .findFirst();
        }

        /**
         * Writes {@code value}, or reads where it is empty. Returns the status, 0 without an answer. After a failure
         * the next node is asked.
         */
        int status(Side side, String key, Map<String, ?> value) {
            List<URI> all = nodes.apply(side);
            URI address = all.get(Math.floorMod(node.get(), all.size()));
            String method = value.isEmpty() ? "GET" : "POST";
            int status = token.isEmpty() ? 403 : call(address).attempt(method, MOUNT + "/" + key, value).status();
            if (status == 403) {
                var answer = call(address).with("")
                        .attempt("POST", "auth/approle/login",
                                Map.of("role_id", login.roleId(), "secret_id", login.secretId()));
                token = answer.body().at("/auth/client_token").asText();
                status = answer.status() == 200
                        ? call(address).attempt(method, MOUNT + "/" + key, value).status()
                        : answer.status();
            }
            if (status / 100 != 2 && status != 404) {
                node.incrementAndGet();
            }
            return status;
        }

        private VaultApi call(URI address) {
            return new VaultApi(http, address, token, PATIENCE);
        }
    }
}
