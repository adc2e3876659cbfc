package io.vaultdr.rehearsal.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Names;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.model.VaultId;
import io.vaultdr.rehearsal.Clients;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.RehearsalContext;
import io.vaultdr.rehearsal.RehearsedStrategy;
import io.vaultdr.rehearsal.RehearsedVault;
import io.vaultdr.rehearsal.Report;
import io.vaultdr.rehearsal.ServerSeals;
import io.vaultdr.rehearsal.VaultApi;
import io.vaultdr.rehearsal.VaultConfig;
import io.vaultdr.rehearsal.WarmStandby;
import io.vaultdr.rehearsal.aws.Instance;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.rehearsal.aws.Trees;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.testing.ServerProgram;
import io.vaultdr.testing.TestTls;
import io.vaultdr.vault.Login;

import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** A vault whose clusters the CDK app makes: its groups launch machines, and clients work through load balancers. */
class MadeVault extends RehearsedVault {
    static final int NODES = 5;
    private static final int FAULT_TOLERANCE = 2;
    private static final int PORT = 8_200;

    /** The name in the servers' certificates. */
    private static final String SERVER_NAME = "server." + VaultConfig.RECORD;

    /** The secret with the servers' certificate, in both regions. */
    private static final String TLS_SECRET = VaultConfig.VAULT + "/vault-tls";

    /**
     * The value of the templates' parameter: a KMS key whose replica the stack of the DR region makes. Where the server
     * needs a plugin for KMS, a static key unseals it, and nothing is encrypted with this one.
     */
    private static final Map<String, String> PARAMETERS = Map.of("SealKey",
            "arn:aws:kms:%s:%s:key/mrk-%s".formatted(VaultConfig.HOME, VaultConfig.ACCOUNT, "0a1b2c3d".repeat(4)));

    /** What machines may take to start, join and vote. */
    private static final Duration STARTING = Duration.ofMinutes(4);

    final NodeMachines machines;
    final TestTls tls;
    private final List<Side> sides;
    private final String group = group(Side.HOME);
    final AutoScalingClient groups;
    private final AtomicInteger fewestVoters = new AtomicInteger(NODES);

    /** Home's API by its load balancer; with a token that reads the Raft configuration once there is one. */
    volatile VaultApi home;

    /** A server of the Raft configuration. */
    record Peer(String id, boolean voter, boolean leader) {}

    MadeVault(RehearsalContext context) throws IOException {
        this(context, Side.WITH_STANDBY);
    }

    MadeVault(RehearsalContext context, List<Side> sides) throws IOException {
        super(context);
        this.sides = sides;
        context.delay().ifPresent(delay -> aws.regions().delay((_, _) -> delay));
        machines = new NodeMachines(context);
        List<String> names = new ArrayList<>(List.of(SERVER_NAME, "ip:127.0.0.1"));
        sides.forEach(side -> names.add(host(side)));
        // The rehearsal itself uses addresses.
        IntStream.rangeClosed(1, sides.size())
                .forEach(n -> names.add("ip:" + aws.network().balancer(n).getHostAddress()));
        tls = TestTls.in(context.scratch().resolve("tls"), names.toArray(String[]::new));
        home = VaultApi.at(tls.trust(), URI.create("https://" + SERVER_NAME));
        groups = aws.clients()
                .at(AutoScalingClient.builder(), VaultConfig.HOME)
                .endpointOverride(aws.endpoint())
                .build();
    }

    static String group(Side side) {
        return Names.group("vault-dr", new VaultId(VaultConfig.VAULT), side);
    }

    /** The name by which clients and functions reach a side. */
    static String host(Side side) {
        return "vault-" + side + ".example.com";
    }

    @Override
    protected Config configure(String zone) throws IOException {
        return configuration(context.scratch(), context.seals(), tls.caPem(), zone);
    }

    /** The configuration of a vault whose clusters are made. */
    static Config configuration(Path scratch, ServerSeals seals, String caPem, String zone) throws IOException {
        return VaultConfig.write(scratch, seals, caPem, zone, MadeVault::host, "", servers(seals, false) + """
                stage: automatic
                strategy: warm-standby
                home:
                %s
                dr:
                %s
                snapshots: { every: 5m, largest: 256MiB }
                """.formatted(cluster(Side.HOME, zone, "10.1.10"), cluster(Side.DR, zone, "10.2.10")));
    }

    /** What the nodes of all sides are, as YAML. With {@code ownKey} the user brings the seal's key. */
    static String servers(ServerSeals seals, boolean ownKey) {
        ServerProgram program = ServerProgram.used();
        String seal = program.sealsByKms() ? "seal: { kms: \"" + seals.of(Side.HOME).key() + "\" }"
                : ownKey ? "seal: { kms: \"" + PARAMETERS.get("SealKey") + "\" }"
                : "";
        String plugin = program.sealsByKms()
                ? ""
                : ", sealPlugin: { key: servers/plugin, sha256: \"%s\" }".formatted("1f".repeat(32));
        return """
                cluster:
                  nodes: %d
                  %s
                  server: { version: "%s", key: servers/server, sha256: "%s"%s }
                service: { unit: %s }
                """.formatted(NODES, seal, program.version(), "0f".repeat(32), plugin, VaultConfig.UNIT);
    }

    /** Three subnets whose addresses begin with {@code prefix}, as YAML. */
    static String subnets(Side side, String prefix) {
        return "{ %1$sa: %2$s.0/27, %1$sb: %2$s.32/27, %1$sc: %2$s.64/27 }".formatted(VaultConfig.region(side), prefix);
    }

    static String cluster(Side side, String zone, String prefix) {
        return (VaultConfig.cluster(side, URI.create("https://" + host(side) + ":" + PORT)) + """
                serverName: %1$s
                cluster:
                  zone: %2$s
                  subnets: %3$s
                  routeTable: rtb-0aa11223344556677
                  clients: [10.0.0.0/8]
                  tls: %4$s
                """.formatted(SERVER_NAME, zone, subnets(side, prefix), TLS_SECRET)).indent(2);
    }

    @Override
    protected Clients.Login deploy(Config config, Path assembly) throws Exception {
        NodeMachines.moveAuditFile(assembly, config.vault(VaultConfig.VAULT).orElseThrow().auditFile());
        apply(assembly, PARAMETERS, machines);
        String certificate = NodeMachines.certificate(tls);
        for (Side side : sides) {
            aws.clients()
                    .secrets(VaultConfig.region(side))
                    .createSecret(it -> it.name(TLS_SECRET).secretString(certificate));
        }
        Map<String, InetAddress> names = aws.names();
        String hosts = names.entrySet()
                .stream()
                .map(it -> it.getValue().getHostAddress() + " " + it.getKey() + "\n")
                .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        for (String region : List.of(VaultConfig.HOME, VaultConfig.DR, VaultConfig.WITNESS)) {
            Files.writeString(context.scratch().resolve("hosts-" + region), hosts);
        }
        home = VaultApi.at(tls.trust(), addresses(Side.HOME).getFirst());
        launch();
        console.say(Tone.GOOD, "the groups launch blank machines behind " + names.keySet());
        return initialise(config);
    }

    /**
     * Initialises home as the schedule does. Then a person with the recovery keys makes a root token, which sets up the
     * clients and is revoked.
     */
    Clients.Login initialise(Config config) throws Exception {
        awaitThat("home's nodes are blank", starting(), () -> home.health() == 501);
        awaitThat("the cluster is initialised", starting(), () -> {
            SimulatedAws.Result answer = aws.invoke(VaultConfig.HOME, VaultConfig.name("initialize-cluster"), "live",
                    scheduledEvent(Instant.now()));
            console.say(Tone.SOFT, "InitializeCluster: " + answer.error().orElse("") + " " + answer.payload());
            return answer.error().isEmpty() && answer.payload().contains("\"DONE\"");
        });
        var leader = new AtomicReference<VaultApi>(home);
        await("a node that knows the leader", () -> BreakGlass.leader(home).map(it -> {
            leader.set(it);
            return "the leader's machine: " + it;
        }));
        BreakGlass person = BreakGlass.with(leader.get(), secret(VaultConfig.HOME, "recovery-keys").orElseThrow());
        check("no root token is left", person.rootTokens() == 1);
        Clients.Login login = Clients.setUp(person.api());
        home = home.with(person.readingToken());
        person.revoke();
        awaitFiveVoters(Set.of());
        return login;
    }

    Duration starting() {
        return slots.span(6 * Slots.WINDOW).plus(STARTING);
    }

    /** Lets the groups launch their first machines. */
    void launch() {
        aws.startGroups();
    }

    /** From now on the cluster is asked through the load balancer of {@code side}. */
    final void askAt(Side side) {
        home = new VaultApi(home.http(), addresses(side).getFirst(), home.token(), home.patience());
    }

    @Override
    protected SSLContext trust() {
        return tls.trust();
    }

    @Override
    protected List<URI> addresses(Side side) {
        InetAddress address = Objects.requireNonNull(aws.names().get(host(side)), "no load balancer has the name");
        return List.of(URI.create("https://" + address.getHostAddress() + ":" + PORT));
    }

    @Override
    protected RehearsedStrategy strategy() {
        return new WarmStandby(this, this::drVoters);
    }

    private OptionalInt drVoters() {
        return VaultApi.at(tls.trust(), addresses(Side.DR).getFirst()).health() == 501
                ? OptionalInt.empty()
                : OptionalInt.of(0);
    }

    @Override
    protected List<Report.Model> models() {
        return List.of(
                new Report.Model("from the launch of an instance to its boot script",
                        Report.text(Duration.ofMillis((long) (30_000 * context.pace()))),
                        "29 s from RunInstances to an open port 22: C. Percival, \"EC2 boot time benchmarking\", 2021"),
                new Report.Model("until a group knows that an instance has failed",
                        Report.text(Duration.ofMillis((long) (60_000 * context.pace()))),
                        "Amazon EC2 User Guide, \"Status checks\": performed every minute"),
                new Report.Model("an Auto Scaling group", "hooks, zones, replacement and refresh are simulated",
                        "Amazon EC2 Auto Scaling User Guide, \"How lifecycle hooks work\" and \"Instance maintenance"
                                + " policies\""),
                new Report.Model("a Network Load Balancer", "a relay; its health checks are real",
                        "the target group in the template"),
                new Report.Model("the file system of a machine", "a folder; the paths of nodes are moved into it",
                        "all machines share one file system"));
    }

    /**
     * Waits until schedules have run for a window and there is nothing to page about. With short slots all functions
     * start at once, and the first evaluations miss some evidence.
     */
    @Override
    protected void awaitSteady() throws Exception {
        long since = slots.at(Instant.now());
        await("an evaluation without problems, a window later",
                () -> ledger.assessment()
                        .filter(it -> it.slot() >= since + Slots.WINDOW)
                        .filter(it -> it.missing().isEmpty() && it.pages().isEmpty())
                        .map(_ -> "schedules run, and there are no problems"));
    }

    /** The instances of home's cluster with their states, in all regions that aren't lost. */
    final Map<Instance, String> instances() {
        Map<Instance, String> all = new LinkedHashMap<>();
        sides.stream()
                .filter(side -> side != Side.DR && !aws.isLost(VaultConfig.region(side)))
                .forEach(side -> all.putAll(aws.groups().instances(VaultConfig.region(side), group(side))));
        return all;
    }

    Set<String> ids() {
        return instances().keySet().stream().map(Instance::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Home's Raft configuration; empty where nobody answers. */
    Optional<List<Peer>> peers() {
        return home.read("sys/storage/raft/configuration").map(data -> {
            List<Peer> peers = data.at("/config/servers")
                    .valueStream()
                    .map(it -> new Peer(it.path("node_id").asText(), it.path("voter").asBoolean(),
                            it.path("leader").asBoolean()))
                    .toList();
            if (eventAt().isPresent()) {
                fewestVoters.accumulateAndGet((int) peers.stream().filter(Peer::voter).count(), Math::min);
            }
            return peers;
        });
    }

    /** Checks that there were always so many voters since the event. */
    void checkNeverFewer(int voters) {
        check("never fewer than " + voters + " voters", fewestVoters.get() >= voters);
    }

    /** The instance whose node leads. */
    String leader() throws Exception {
        await("a leader", () -> findLeader().map(it -> it + " leads"));
        return findLeader().orElseThrow();
    }

    private Optional<String> findLeader() {
        return peers().flatMap(all -> all.stream().filter(Peer::leader).findFirst()).map(Peer::id);
    }

    /** The zone with the most instances; of several, the one of the leader. */
    String fullestZone() throws Exception {
        String leader = leader();
        return instances().keySet()
                .stream()
                .map(Instance::zone)
                .max(Comparator.comparingInt(zone -> 2 * in(zone).size() + (in(zone).contains(leader) ? 1 : 0)))
                .orElseThrow();
    }

    /** Home's instances in a zone. */
    Set<String> in(String zone) {
        return instances().keySet()
                .stream()
                .filter(it -> it.zone().equals(zone))
                .map(Instance::id)
                .collect(Collectors.toSet());
    }

    /** All of home's instances but one that doesn't lead. */
    Set<String> allButOneFollower() throws Exception {
        String leader = leader();
        Set<String> all = ids();
        all.stream().filter(it -> !it.equals(leader)).findFirst().ifPresent(all::remove);
        return all;
    }

    /** The secret id with which snapshots are taken, from the secret of a region. */
    String login(String region) {
        var secret = aws.clients().secrets(region).getSecretValue(it -> it.secretId(VaultConfig.LOGIN + "/snapshot"));
        return Trees.parse(secret.secretString()).path("secret_id").asText();
    }

    /** Destroys that secret id at the server. */
    void destroyLogin(String secretId) throws IOException {
        home.expect("POST", VaultSetup.role(Login.Intent.SNAPSHOT).path() + "/secret-id/destroy",
                Map.of("secret_id", secretId));
    }

    /** Whether no log of a function or a node contains any of these. */
    boolean isInNoLog(String... secrets) throws IOException {
        try (Stream<Path> files = Files.walk(context.scratch())) {
            for (Path file : files.filter(it -> it.toString().endsWith(".log")).toList()) {
                String text = Files.readString(file);
                if (Stream.of(secrets).anyMatch(text::contains)) {
                    return false;
                }
            }
        }
        return true;
    }

    void cutPower(String instance) {
        machines.end(instance);
    }

    /** A secret of the cluster, if it has a value. */
    Optional<String> secret(String region, String name) {
        String id = "vault-dr/" + VaultConfig.VAULT + "/" + name;
        var secrets = aws.clients().secrets(region);
        return secrets.listSecretVersionIds(it -> it.secretId(id)).versions().isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(secrets.getSecretValue(it -> it.secretId(id)).secretString());
    }

    /**
     * Waits until home has five nodes in service, all of them vote, two may fail, and there are no other peers.
     *
     * @param gone nodes that must not be among them
     */
    void awaitFiveVoters(Set<String> gone) throws Exception {
        await(NODES + " voters in service, without " + gone, starting(), () -> {
            Map<Instance, String> all = instances();
            Set<String> ids = ids();
            List<Peer> peers = peers().orElse(List.of());
            Set<String> voters = peers.stream().filter(Peer::voter).map(Peer::id).collect(Collectors.toSet());
            return all.values().stream().allMatch("InService"::equals) && ids.size() == NODES && peers.size() == NODES
                    && voters.equals(ids) && Collections.disjoint(ids, gone)
                            ? Optional.of("five voters in service: " + ids)
                            : Optional.empty();
        });
        awaitThat("fault tolerance " + FAULT_TOLERANCE,
                () -> home.read("sys/storage/raft/autopilot/state")
                        .filter(it -> it.path("failure_tolerance").asInt() == FAULT_TOLERANCE)
                        .isPresent());
    }

    /** Terminates an instance as a person does, by its group. */
    void terminate(String instance) {
        groups.terminateInstanceInAutoScalingGroup(it -> it.instanceId(instance).shouldDecrementDesiredCapacity(false));
    }

    /**
     * Waits until an instance is gone. Before that its node has to step down while it runs, and its peer has to be
     * removed.
     */
    void follow(String instance) throws Exception {
        var steppedDown = new AtomicBoolean();
        var peer = new AtomicBoolean(true);
        awaitThat(instance + " is gone", starting(), () -> {
            peers().ifPresent(all -> {
                peer.set(all.stream().anyMatch(it -> it.id().equals(instance)));
                boolean leads = all.stream().anyMatch(it -> it.leader() && it.id().equals(instance));
                if (machines.serves(instance) && peer.get() && !leads) {
                    steppedDown.set(true);
                }
            });
            return !ids().contains(instance);
        });
        check("the leader stepped down first", steppedDown.get());
        check("its peer was removed before its machine ended", !peer.get());
    }

    /** Waits until the termination hook holds one of {@code instances}. */
    void awaitHeld(Set<String> instances) throws Exception {
        await("a termination that is held",
                () -> instances().entrySet()
                        .stream()
                        .filter(it -> it.getValue().equals("Terminating:Wait") && instances.contains(it.getKey().id()))
                        .findFirst()
                        .map(it -> "the termination hook holds " + it.getKey().id()));
    }

    /** Replaces all nodes by an instance refresh, as the pipeline of the image does, and waits for its end. */
    void refresh(String image) throws Exception {
        aws.groups().image(VaultConfig.HOME, group, image);
        groups.startInstanceRefresh(it -> it.autoScalingGroupName(group));
        await("the end of the instance refresh", starting().multipliedBy(NODES), () -> {
            var _ = peers();
            String status = groups.describeInstanceRefreshes(it -> it.autoScalingGroupName(group))
                    .instanceRefreshes()
                    .getFirst()
                    .statusAsString();
            return status.equals("InProgress") ? Optional.empty() : Optional.of("instance refresh: " + status);
        });
        check("every instance has the new image",
                instances().keySet().stream().allMatch(it -> it.image().equals(image)));
    }

    /** Runs a function at home as its schedule does. */
    JsonNode run(String purpose) {
        JsonNode answer = scheduled(VaultConfig.HOME, purpose);
        console.say(Tone.ACT, purpose + ": " + answer);
        return answer;
    }

    @Override
    public void close() {
        machines.close();
        groups.close();
    }
}
