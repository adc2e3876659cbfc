package io.vaultdr.vault;

import com.fasterxml.jackson.databind.JsonNode;
import io.vaultdr.model.Check;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.VaultClient.Health;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks a cluster's servers step by step: the DNS name, the connection, the certificate and the node's health; then
 * the login to the leader and its policy. After a step that failed, the later ones are skipped.
 *
 * <p>
 * Changes nothing, except that it creates a token and revokes it.
 */
public record ServerChecks(VaultSettings.Edition edition, HttpVaultClients clients, Login login, Clock clock,
        Limits limits) {
    /**
     * How long each step may take.
     *
     * @param name for looking a name up
     * @param connect for each connection, and for each answer in a handshake
     * @param soon a certificate that expires within this time is reported
     */
    public record Limits(Duration name, Duration connect, Duration soon) {
        /** Five seconds, two seconds, two weeks. */
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(5), Duration.ofSeconds(2),
                Duration.ofDays(14));
    }

    /** The expected state of the servers. */
    public enum Expected {
        /** One node is active, the others are standbys. */
        SERVING,
        /** At least one runs and none is initialised, so that a promotion can restore into it. */
        BLANK,
        /** Any state: no function needs them now. */
        ANYTHING
    }

    /**
     * The login that is checked.
     *
     * @param needs the capabilities that its policy must give, by path
     */
    public record Access(Login.Intent intent, Map<String, Set<String>> needs) {}

    /**
     * Checks all nodes of {@code cluster} at once, and then logs in to the leader.
     *
     * @param access empty if the function doesn't log in
     */
    public List<Check> look(VaultSettings.Cluster cluster, Expected expected, Optional<Access> access) {
        List<List<Check>> nodes = Parallel.each(cluster.nodes(), node -> node(cluster, node, expected));
        boolean oneIsWell = nodes.stream().anyMatch(ServerChecks::well);
        List<Check> checks = new ArrayList<>();
        for (List<Check> node : nodes) {
            node.stream().map(it -> expected == Expected.BLANK && oneIsWell ? unneeded(it) : it).forEach(checks::add);
        }
        access.ifPresent(it -> checks.addAll(logIn(cluster, expected, it)));
        return List.copyOf(checks);
    }

    private static boolean well(List<Check> node) {
        return node.stream().noneMatch(check -> check.result() == Check.Result.FAILED);
    }

    /** A standby has one node. The other addresses belong to nodes that a promotion starts. */
    private static Check unneeded(Check check) {
        return check.name().equals(Check.HEALTH) ? check : check.lenient("one blank node is enough until a promotion");
    }

    private List<Check> node(VaultSettings.Cluster cluster, URI node, Expected expected) {
        List<Check> checks = new ArrayList<>();
        String target = node.getHost() + ":" + port(node);
        List<InetAddress> addresses = new ArrayList<>();
        checks.add(resolve(node, addresses));
        then(checks, Check.TCP, target, () -> connect(addresses, node, target));
        then(checks, Check.TLS, target, () -> shakeHands(cluster, addresses, node, target));
        then(checks, Check.HEALTH, target, () -> health(cluster, node, target, expected));
        return expected == Expected.ANYTHING
                ? checks.stream().map(it -> it.lenient("it isn't needed now")).toList()
                : checks;
    }

    private static void then(List<Check> before, String name, String target, Supplier<Check> step) {
        Optional<Check> failed = before.stream().filter(check -> check.result() == Check.Result.FAILED).findFirst();
        before.add(failed.isPresent() ? Check.notLookedAt(name, target, failed.get().name() + " failed") : step.get());
    }

    private Check resolve(URI node, List<InetAddress> found) {
        String host = node.getHost();
        FutureTask<InetAddress[]> asked = new FutureTask<>(() -> InetAddress.getAllByName(host));
        Thread.ofVirtual().name("look " + host + " up").start(asked);
        try {
            found.addAll(List.of(asked.get(limits.name().toMillis(), TimeUnit.MILLISECONDS)));
            return Check.ok(Check.NAME, host,
                    String.join(", ", found.stream().map(InetAddress::getHostAddress).toList()));
        } catch (TimeoutException e) {
            asked.cancel(true);
            return Check.failed(Check.NAME, host, "no answer from the resolver within " + seconds(limits.name()),
                    "Look at the VPC's DNS settings (enableDnsSupport, DHCP options) and at"
                            + " forwarding rules for this domain");
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof UnknownHostException)) {
                throw new IllegalStateException("look " + host + " up", e.getCause());
            }
            return Check.failed(Check.NAME, host, "the name isn't known here",
                    "Associate its private hosted zone with this function's VPC, or correct the"
                            + " address in the configuration and deploy");
        } catch (InterruptedException e) {
            asked.cancel(true);
            Thread.currentThread().interrupt();
            return Check.notLookedAt(Check.NAME, host, "interrupted");
        }
    }

    /** Connects to every address of the name, because one that doesn't answer fails some of the calls. */
    private Check connect(List<InetAddress> addresses, URI node, String target) {
        List<String> open = new ArrayList<>();
        Map<String, String> failed = new TreeMap<>();
        boolean refused = false;
        for (InetAddress address : addresses) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, port(node)),
                        Math.toIntExact(limits.connect().toMillis()));
                open.add(address.getHostAddress());
            } catch (SocketTimeoutException e) {
                failed.put(address.getHostAddress(), "silent for " + seconds(limits.connect()));
            } catch (NoRouteToHostException e) {
                failed.put(address.getHostAddress(), "no route to it");
            } catch (ConnectException e) {
                failed.put(address.getHostAddress(), "refused");
                refused = true;
            } catch (IOException e) {
                failed.put(address.getHostAddress(), e.getClass().getSimpleName());
            }
        }
        if (failed.isEmpty()) {
            return Check.ok(Check.TCP, target, open.size() == 1 ? "open" : "open at all " + open.size() + " addresses");
        }
        return Check.failed(Check.TCP, target,
                failed + (open.isEmpty() ? "" : ", though open at " + String.join(", ", open)),
                refused
                        ? "The host answers, but nothing listens on the port: start the server, and"
                                + " compare its listener's port with the address"
                        : "The packets are dropped: let the servers' security group and network ACLs allow port "
                                + port(node) + " from this function's subnets, and look for a route there and"
                                + " back ('config check' names the paths)");
    }

    private Check shakeHands(VaultSettings.Cluster cluster, List<InetAddress> addresses, URI node, String target) {
        if (!"https".equals(node.getScheme())) {
            return Check.notLookedAt(Check.TLS, target, "the address says " + node.getScheme() + ": not encrypted");
        }
        ClusterTrust trust = clients.trust(cluster);
        try {
            Handshake handshake = Handshake.with(addresses.getFirst(), node.getHost(), port(node), trust,
                    limits.connect());
            return judge(handshake, target, trust.serverName().orElse(node.getHost()), trust.caPem().isPresent());
        } catch (Failure e) {
            return Check.failed(Check.TLS, target, e);
        } catch (IOException e) {
            return Check.failed(Check.TLS, target,
                    e instanceof SocketTimeoutException ? "it takes the connection and says nothing"
                            : e instanceof EOFException ? "it takes the connection and hangs up"
                            : "it hung up in the handshake (" + e.getClass().getSimpleName() + ")",
                    "Check whether it is a load balancer without a healthy server behind it,"
                            + " and read the server's log");
        }
    }

    /** What a handshake means for a client that wants {@code name}. */
    private Check judge(Handshake handshake, String target, String name, boolean ownAuthority) {
        if (handshake.shown().isEmpty()) {
            return Check.failed(Check.TLS, target, "no TLS is spoken there",
                    "Give the listener its certificate (tls_cert_file), or correct the scheme or port of the address");
        }
        Handshake.Shown shown = handshake.shown().get();
        Instant now = clock.instant();
        long days = Duration.between(now, shown.until()).toDays();
        String saw = "certificate of " + (shown.names().isEmpty() ? "no name" : String.join(", ", shown.names()))
                + " from " + shown.authority();
        if (handshake.refused().isEmpty()) {
            return new Check(Check.TLS, target, Check.Result.OK, saw + ", " + days + " days left",
                    shown.until().isBefore(now.plus(limits.soon()))
                            ? "Renew the certificate: it expires " + shown.until()
                            : "");
        }
        if (shown.until().isBefore(now) || caused(handshake, CertificateExpiredException.class)) {
            return Check.failed(Check.TLS, target,
                    saw + ": it, or its authority, has ended; it is good until " + shown.until(),
                    "Renew the certificate on the servers and let them load it (SIGHUP)");
        }
        if (shown.from().isAfter(now)) {
            return Check.failed(Check.TLS, target, saw + ": not valid before " + shown.from(),
                    "Check the clocks of the servers and of the machine that issued it");
        }
        return untrusted(handshake)
                ? Check.failed(Check.TLS, target, saw + ": no authority that is trusted here",
                        ownAuthority
                                ? "Compare it with the vault's ca in the configuration; deploy the"
                                        + " Backup and Vantage stacks after a change"
                                : "Name its authority as ca in the configuration and deploy")
                : Check.failed(Check.TLS, target, saw + ": it doesn't hold " + name,
                        "Issue one that holds that name, or set serverName to a name that it holds");
    }

    /** Whether no chain to an authority was found; a wrong name doesn't count. */
    private static boolean untrusted(Handshake handshake) {
        return caused(handshake, CertPathValidatorException.class) || caused(handshake, CertPathBuilderException.class)
                || !caused(handshake, CertificateException.class);
    }

    private static boolean caused(Handshake handshake, Class<? extends Exception> kind) {
        return Stream.<Throwable>iterate(handshake.refused().orElseThrow(), Objects::nonNull, Throwable::getCause)
                .anyMatch(kind::isInstance);
    }

    private Check health(VaultSettings.Cluster cluster, URI node, String target, Expected expected) {
        try {
            Health health = clients.at(cluster, node).health();
            return health.version()
                    .flatMap(edition::tooOld)
                    .map(why -> Check.failed(Check.HEALTH, target, why, "Upgrade the servers, standbys first"))
                    .orElseGet(() -> judge(health, target, expected));
        } catch (Failure e) {
            return Check.failed(Check.HEALTH, target, e);
        }
    }

    /** Compares a node's health with the expected state. */
    static Check judge(Health health, String target, Expected expected) {
        String saw = health.status() + " " + health.meaning() + health.version().map(v -> ", version " + v).orElse("");
        String fix = expected == Expected.ANYTHING ? "" : switch (health.meaning()) {
            case ACTIVE, STANDBY,
                    PERFORMANCE_STANDBY ->
                expected == Expected.SERVING
                        ? ""
                        : "This side has to be blank to be promoted: if you need nothing on it, wipe it";
            case NOT_INITIALISED -> expected == Expected.BLANK
                    ? ""
                    : "This node is blank, though its side serves: check whether it finds the others (retry_join)";
            case SEALED ->
                "Unseal it, or find out why it can't reach its seal's key: docs/runbooks/cluster-unreachable.md#all-sealed";
            case UNHEALTHY_STANDBY -> "It can't reach the leader: check the cluster port between them";
            case REMOVED -> "It was removed from its cluster: wipe its data and let it join again";
            case DR_SECONDARY -> "It is a DR secondary, which no strategy of vault-dr uses";
            case UNKNOWN -> "A node doesn't answer like that: check for a proxy in between";
        };
        return fix.isEmpty() ? Check.ok(Check.HEALTH, target, saw) : Check.failed(Check.HEALTH, target, saw, fix);
    }

    private List<Check> logIn(VaultSettings.Cluster cluster, Expected expected, Access access) {
        String target = cluster.login() + "/" + access.intent();
        if (expected != Expected.SERVING) {
            Check secret = Check.of(Check.LOGIN, target, () -> {
                login.check(cluster, access.intent());
                return "the secret is there; these servers can't accept a login now";
            });
            return List.of(secret, Check.notLookedAt(Check.POLICY, target, "this side doesn't serve"));
        }
        LeaderFinder.Finding found = new LeaderFinder(clients).find(cluster, limits.name());
        if (!(found instanceof LeaderFinder.Finding.Active(VaultClient node, Health _))) {
            return List.of(Check.failed(Check.LEADER, cluster.address().toString(), "no node leads: " + found,
                    "Let a majority of the nodes run unsealed and reach each other: docs/runbooks/cluster-unreachable.md#down"),
                    Check.notLookedAt(Check.LOGIN, target, "no node leads"),
                    Check.notLookedAt(Check.POLICY, target, "no node leads"));
        }
        Check leader = Check.ok(Check.LEADER, cluster.address().toString(), node.address() + " leads");
        try (Login.Session session = login.to(cluster, node, access.intent())) {
            return List.of(leader, Check.ok(Check.LOGIN, target, "logged in to " + node.address()),
                    policy(session, target, access.needs()));
        } catch (Failure e) {
            return List.of(leader, Check.failed(Check.LOGIN, target, e),
                    Check.notLookedAt(Check.POLICY, target, Check.LOGIN + " failed"));
        }
    }

    /**
     * Compares what the token may do with what it needs.
     *
     * @see <a href="https://openbao.org/api-docs/system/capabilities-self/">capabilities-self</a>
     */
    private static Check policy(Login.Session session, String target, Map<String, Set<String>> needs) {
        JsonNode answer;
        try {
            answer = session.node()
                    .write(session.token(), "sys/capabilities-self", Map.of("paths", List.copyOf(needs.keySet())));
        } catch (Failure e) {
            // Only an old policy forbids this call, and no function needs it.
            return new Check(Check.POLICY, target, Check.Result.NOT_LOOKED_AT, e.seen(), Login.RUN_SETUP);
        }
        Map<String, Set<String>> lacks = new TreeMap<>();
        needs.forEach((path, wanted) -> {
            Set<String> lacking = new TreeSet<>(wanted);
            answer.path(path).forEach(given -> lacking.remove(given.asText()));
            if (!lacking.isEmpty()) {
                lacks.put(path, lacking);
            }
        });
        return lacks.isEmpty()
                ? Check.ok(Check.POLICY, target, "allows all " + needs.size() + " paths")
                : Check.failed(Check.POLICY, target, "it lacks " + lacks, Login.RUN_SETUP);
    }

    private static int port(URI node) {
        return node.getPort() > 0 ? node.getPort() : "http".equals(node.getScheme()) ? 80 : 443;
    }

    private static String seconds(Duration limit) {
        return limit.toMillis() / 1000.0 + " s";
    }
}
