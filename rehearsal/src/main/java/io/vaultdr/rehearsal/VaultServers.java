package io.vaultdr.rehearsal;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Side;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.testing.BaoServer;
import io.vaultdr.testing.Eventually;
import io.vaultdr.testing.Ports;
import io.vaultdr.testing.TestSeal;
import io.vaultdr.testing.TestTls;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers of a vault that a user runs already: real processes of OpenBao or Vault with Raft storage and TLS. Home
 * is a cluster. The servers of the DR side are blank and start when their group launches them.
 */
public final class VaultServers implements AutoCloseable {
    /** The domain of the servers' names, which are in their certificates. */
    public static final String DOMAIN = "vault.test";

    /** How many servers the DR side may have. */
    static final int DR_NODES = 5;

    private static final Duration JOINING = Duration.ofSeconds(90);

    private final List<Node> nodes;
    private final TestTls tls;
    private volatile String rootToken = "";

    public record Node(Side side, int number, BaoServer server) {
        /** Such as {@code home-1}. */
        public String name() {
            return side + "-" + number;
        }

        boolean leads() {
            return server.running() && server.health() == 200;
        }
    }

    /** Configuration lines for each server of a side; all servers can reach the folder {@code shared}. */
    @FunctionalInterface
    public interface MoreConfiguration {
        String lines(Side side, Path shared);
    }

    private VaultServers(List<Node> nodes, TestTls tls) {
        this.nodes = nodes;
        this.tls = tls;
    }

    /**
     * Prepares servers and links. Nothing runs yet.
     *
     * @param directory for data, certificates and logs
     * @param homeNodes how many servers home has
     * @param seals what unseals the servers of a side
     */
    public static VaultServers prepare(Path directory, Links links, int homeNodes, Function<Side, TestSeal> seals,
            MoreConfiguration more) throws IOException {
        Files.createDirectories(directory);
        List<String> names = new ArrayList<>(List.of("ip:127.0.0.1"));
        links.places().forEach(place -> names.add("ip:" + links.address(place).getHostAddress()));
        for (Side side : Side.WITH_STANDBY) {
            IntStream.rangeClosed(1, DR_NODES).forEach(n -> names.add(side + "-" + n + "." + DOMAIN));
        }
        TestTls tls = TestTls.in(directory.resolve("tls"), names.toArray(String[]::new));
        List<Node> nodes = new ArrayList<>();
        for (Side side : Side.WITH_STANDBY) {
            List<Integer> ports = Stream.generate(Ports::free)
                    .filter(links::isFree)
                    .limit(side == Side.HOME ? homeNodes : DR_NODES)
                    .toList();
            for (int n = 1; n <= ports.size(); n++) {
                String name = side + "-" + n;
                int port = ports.get(n - 1);
                // The first one doesn't join: it is initialised, or restored on the DR side.
                List<URI> join = ports.stream()
                        .filter(other -> port != ports.getFirst() && other != port)
                        .map(other -> URI.create("https://127.0.0.1:" + other))
                        .toList();
                nodes.add(new Node(side, n,
                        BaoServer.of(new BaoServer.Spec(name, directory.resolve(name), name + "." + DOMAIN, port,
                                Ports.free(), () -> seals.apply(side), join, Optional.of(tls),
                                more.lines(side, directory)))));
                links.connect(name + "." + DOMAIN, port);
            }
        }
        return new VaultServers(List.copyOf(nodes), tls);
    }

    /** Starts home's servers and initialises the first, which then leads. */
    public void initialiseHome() {
        Parallel.run(nodes(Side.HOME), node -> node.server().start());
        rootToken = nodes(Side.HOME).getFirst().server().initialize();
    }

    /** Waits until all nodes of home vote. Autopilot's stabilisation time is shorter meanwhile. */
    public void awaitHome() {
        List<Node> home = nodes(Side.HOME);
        stabilisation("1s");
        // Any of them may lead by now.
        home.forEach(node -> Eventually.await(node.name() + " in service", JOINING,
                () -> Set.of(200, 429).contains(node.server().health())));
        Eventually.await(home.size() + " voters at home", JOINING, () -> voters(Side.HOME) == home.size());
        stabilisation("10s");
    }

    private void stabilisation(String time) {
        leader(Side.HOME).server()
                .call("POST", "sys/storage/raft/autopilot/configuration", rootToken,
                        Map.of("server_stabilization_time", time))
                .expect();
    }

    /** How many nodes vote, as the first node of a side says. A restored server knows home's root token. */
    int voters(Side side) {
        JsonNode raft = nodes(side).getFirst()
                .server()
                .call("GET", "sys/storage/raft/configuration", rootToken, null)
                .data();
        return (int) raft.at("/config/servers").valueStream().filter(it -> it.path("voter").asBoolean()).count();
    }

    /** Waits for the node that leads a side. */
    public Node leader(Side side) {
        return Eventually.get("a leader on the side " + side, Duration.ofSeconds(30),
                () -> nodes(side).stream().filter(Node::leads).findFirst());
    }

    /** All nodes of a side, running or not. */
    public List<Node> nodes(Side side) {
        return nodes.stream().filter(node -> node.side() == side).toList();
    }

    /** The certificate authority of both sides, and the servers' certificate. */
    public TestTls tls() {
        return tls;
    }

    /** The API of a node without any link, for the rehearsal itself. */
    public URI local(Node node) {
        return URI.create("https://127.0.0.1:" + node.server().spec().port());
    }

    /** The APIs of a side's nodes through the links of {@code place}. */
    public List<URI> addresses(Side side, Links links, String place) {
        return nodes(side).stream()
                .map(node -> URI
                        .create("https://" + links.address(place).getHostAddress() + ":" + node.server().spec().port()))
                .toList();
    }

    /** The root token of home. */
    public String rootToken() {
        return rootToken;
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.server().close());
    }
}
