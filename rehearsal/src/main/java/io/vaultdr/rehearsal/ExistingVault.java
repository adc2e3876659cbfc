package io.vaultdr.rehearsal;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.VaultServers.Node;
import io.vaultdr.rehearsal.aws.Background;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.testing.BaoServer;
import io.vaultdr.testing.Eventually;

import software.amazon.awssdk.services.sfn.SfnClient;
import software.amazon.awssdk.services.sfn.model.ExecutionStatus;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** A vault whose servers the user runs already: five at home, and a blank one in the DR region. */
final class ExistingVault extends RehearsedVault {
    /** The place from which clients reach the servers. */
    static final String CLIENTS = "clients";

    /** The DR side's Auto Scaling group. */
    private static final String DR_GROUP = "payments-dr";

    static final int DR_VOTERS = 3;

    private static final int HOME_NODES = 5;
    private static final String HOME_HOSTS = "home-";

    private final String stage;
    private final Links links;
    private final VaultServers servers;
    private final ServerMachines machines;
    private final Operator operator;

    /** Prepares home while the stacks are synthesised. */
    private FutureTask<String> preparation;

    private boolean warmed;
    private String sealKey = "";

    private ExistingVault(RehearsalContext context, String stage, VaultServers.MoreConfiguration more)
            throws IOException {
        super(context);
        this.stage = stage;
        Path scratch = context.scratch();
        links = new Links(Stream.concat(VaultConfig.VANTAGES.stream(), Stream.of(CLIENTS)).toList(), scratch);
        servers = VaultServers.prepare(scratch.resolve("servers"), links, HOME_NODES, context.seals()::of, more);
        for (Side side : Side.WITH_STANDBY) {
            context.delay()
                    .ifPresent(delay -> VaultConfig.VANTAGES.stream()
                            .filter(place -> !place.equals(VaultConfig.region(side)))
                            .flatMap(place -> links.from(place, side + "-").stream())
                            .forEach(link -> link.delay(delay)));
        }
        machines = new ServerMachines(scratch.resolve("machines"), servers, context.processes()::start, console);
        operator = new Operator(context, links.hostsFile(CLIENTS), servers::rootToken);
        preparation = Background.begin(() -> {
            servers.initialiseHome();
            return "home is initialised";
        });
    }

    /**
     * Vaults at {@code stage}.
     *
     * @param more lines in the servers' own configuration
     */
    static Scenario.Servers<ExistingVault> on(String stage, VaultServers.MoreConfiguration more) {
        return context -> new ExistingVault(context, stage, more);
    }

    @Override
    protected Config configure(String zone) throws IOException {
        Config config = VaultConfig.write(context.scratch(), context.seals(), servers.tls().caPem(), zone,
                side -> side + "." + VaultServers.DOMAIN,
                ", prefer: proven, recover: [\"secret/*\"], network: { vpc: vpc-0cc11223344556677,"
                        + " subnets: [subnet-0cc11223344556677] }",
                """
                        stage: %s
                        home:
                        %s
                        dr:
                        %s  autoScalingGroup: %s
                          voters: %d
                        service: { unit: %s, dataDirectory: %s }
                        snapshots:
                          every: %s
                          largest: 256MiB
                          keep: { last: 3, monthly: 12 }
                          archive: { class: DEEP_ARCHIVE, after: 90d }
                        """.formatted(stage, cluster(Side.HOME), cluster(Side.DR), DR_GROUP, DR_VOTERS,
                        VaultConfig.UNIT, ServerMachines.DATA, VaultConfig.SNAPSHOT_EVERY));
        FutureTask<String> initialised = preparation;
        preparation = Background.begin(() -> {
            initialised.get();
            CustomerSetup.run(context, config, servers.rootToken(), servers.tls(),
                    servers.local(servers.leader(Side.HOME)));
            return "policies, logins and secrets are set up";
        });
        return config;
    }

    private String cluster(Side side) {
        List<URI> nodes = servers.nodes(side)
                .stream()
                .limit(side == Side.HOME ? HOME_NODES : DR_VOTERS)
                .map(node -> node.server().address())
                .toList();
        return (VaultConfig.cluster(side, nodes.getFirst()) + "nodes: " + nodes + "\ninstances: { vault-dr: "
                + group(side) + " }\n").indent(2);
    }

    private static String group(Side side) {
        return side == Side.HOME ? "payments-home" : DR_GROUP;
    }

    @Override
    protected Clients.Login deploy(Config config, Path assembly) throws Exception {
        apply(assembly, Map.of(), machines);
        console.say(Tone.GOOD, preparation.get());
        servers.awaitHome();
        for (Side side : Side.WITH_STANDBY) {
            aws.addGroup(VaultConfig.region(side), group(side), side == Side.HOME ? HOME_NODES : 1,
                    VaultServers.DR_NODES, Map.of("vault-dr", group(side)));
        }
        aws.startGroups();
        console.say(Tone.GOOD, "home serves with " + HOME_NODES + " voters");
        return Clients.setUp(VaultApi.at(trust(), servers.local(servers.leader(Side.HOME))).with(servers.rootToken()));
    }

    @Override
    protected SSLContext trust() {
        return servers.tls().trust();
    }

    @Override
    protected List<URI> addresses(Side side) {
        return servers.addresses(side, links, CLIENTS);
    }

    @Override
    protected RehearsedStrategy strategy() {
        return new WarmStandby(this, this::drVoters);
    }

    private OptionalInt drVoters() {
        int health = servers.nodes(Side.DR).getFirst().server().health();
        return health == 501 ? OptionalInt.empty() : OptionalInt.of(health == 0 ? 0 : servers.voters(Side.DR));
    }

    @Override
    protected List<Report.Model> models() {
        return List.of(new Report.Model("an instance's start", "0 s",
                "The servers of new instances start at once. Only Grow waits for them, beside the clients' turn."));
    }

    Operator operator() {
        return operator;
    }

    /**
     * With shorter slots: starts the functions of a failover now, by the daily dry run, and notes that in the
     * evaluation. With the real slot the evaluation does so itself, a quarter of a window after the event.
     */
    void warmSteps() throws Exception {
        if (warmed || slots.length().equals(Slots.DEFAULT_LENGTH)) {
            return;
        }
        warmed = true;
        SfnClient states = aws.clients().states(VaultConfig.DR);
        String machine = "arn:aws:states:%s:%s:stateMachine:%s".formatted(VaultConfig.DR, VaultConfig.ACCOUNT,
                VaultConfig.name("failover"));
        String name = VaultConfig.VAULT + "-dryrun-" + Instant.now().minusSeconds(3_600).getEpochSecond();
        String execution = states.startExecution(it -> it.stateMachineArn(machine)
                .name(name)
                .input("{\"vault\":\"payments\",\"epoch\":0,\"dryRun\":true}")).executionArn();
        await("the end of the dry run", () -> {
            var now = states.describeExecution(it -> it.executionArn(execution));
            return now.status() == ExecutionStatus.RUNNING
                    ? Optional.empty()
                    : Optional.of("dry run: " + now.statusAsString());
        });
        Instant end = Instant.now();
        await("an evaluation that knows of the dry run",
                () -> ledger.assessment()
                        .filter(it -> ledger.assess(it.withWarmedAt(end)))
                        .map(_ -> "the functions of a failover have started"));
    }

    /** Writes what a deployment of a lower stage writes. The stacks of the higher stage stay as they are. */
    void deployAt(String lowerStage) throws Exception {
        for (Side side : Side.WITH_STANDBY) {
            aws.clients()
                    .ssm(VaultConfig.region(side))
                    .putParameter(it -> it.name("/vault-dr/" + VaultConfig.VAULT + "/stage")
                            .value(lowerStage)
                            .overwrite(true));
        }
        awaitThat("the ledger knows that the vault is on the stage " + lowerStage, () -> ledger.state().steppedDown());
    }

    /** Takes home away: links, servers, functions, schedules and AWS calls. */
    void loseHome() throws Exception {
        warmSteps();
        event("the home region " + VaultConfig.HOME + " is gone");
        // What answers clients and probes goes first.
        cut(links.places().toArray(String[]::new));
        aws.loseRegion(VaultConfig.HOME);
    }

    /** Takes a region without servers away. */
    void loseRegion(String region) {
        event("the region " + region + " is gone");
        aws.loseRegion(region);
    }

    /** Kills the node of home that leads; its name. */
    String killLeader() {
        Node leader = servers.leader(Side.HOME);
        leader.server().kill();
        return leader.name();
    }

    /** Kills three of home's five servers, the leader first. */
    void killMajority() {
        killLeader();
        servers.nodes(Side.HOME)
                .stream()
                .filter(node -> node.server().running())
                .limit(HOME_NODES / 2)
                .forEach(node -> node.server().kill());
    }

    void checkHomeStopped() {
        check("home's servers are stopped",
                servers.nodes(Side.HOME).stream().noneMatch(node -> node.server().running()));
    }

    /**
     * Seals home server by server, always the leader, because a standby refuses. The servers that are left without a
     * majority are stopped.
     */
    void sealHome() throws InterruptedException {
        for (int sealed = 0; sealed <= HOME_NODES / 2; sealed++) {
            Node leader = servers.leader(Side.HOME);
            leader.server().seal(servers.rootToken());
            console.say(Tone.ACT, leader.name() + " is sealed");
            // It answers before it has stepped down.
            while (leader.server().health() == 200) {
                Thread.sleep(100);
            }
        }
        for (Node node : servers.nodes(Side.HOME)) {
            if (node.server().health() != 503) {
                node.server().kill();
                console.say(Tone.ACT, node.name() + " is stopped");
            }
        }
    }

    /** Restarts home's servers, which unseals them. */
    void unsealHome() {
        console.say(Tone.ACT, "the operator restarts home's servers, which unseals them");
        servers.nodes(Side.HOME).forEach(node -> node.server().restart());
        servers.leader(Side.HOME);
    }

    /** Cuts every link from these places to home. */
    void cut(String... places) {
        Stream.of(places).forEach(place -> links.from(place, HOME_HOSTS).forEach(Links.Link::cut));
    }

    void mendAll() {
        note(Tone.GOOD, "the links are mended");
        links.places().forEach(place -> links.from(place, "").forEach(Links.Link::mend));
    }

    /** Waits until an incident is open and a person is asked. */
    void awaitQuestion() throws Exception {
        await("an incident that waits for a person",
                () -> newestIncident().filter(it -> it.approval() instanceof Approval.Waiting)
                        .map(it -> "incident " + it.id() + " waits for a person"));
        mark("a person is asked");
    }

    /** Waits until an evaluation has this verdict and diagnosis. */
    void awaitVerdict(String verdict, String diagnosis) throws Exception {
        await("the verdict " + verdict + " on " + diagnosis,
                () -> ledger.assessment()
                        .filter(it -> it.verdict().equals(verdict) && it.diagnosis().equals(diagnosis))
                        .map(_ -> "verdict " + verdict + " on " + diagnosis));
        mark(verdict);
    }

    /** Waits until the incident is closed. */
    void awaitEnd(Outcome outcome) throws Exception {
        await("the end of the incident, as " + outcome,
                () -> newestIncident().filter(it -> it.outcome() != Outcome.OPEN)
                        .map(it -> "incident " + it.id() + " is closed: " + it.outcome()));
    }

    /** Sends an operator's request to Control. */
    void request(String action, String reason) {
        ObjectNode request = Json.MAPPER.createObjectNode();
        request.put("action", action).put("by", "the rehearsal's operator").put("reason", reason);
        if (action.equals("approve") || action.equals("reject")) {
            newestIncident().ifPresent(it -> request.put("epoch", it.epoch().value()));
        }
        SimulatedAws.Result answer = aws.invoke(VaultConfig.DR, VaultConfig.name("control"), "operate",
                Event.json(request).toString());
        if (answer.error().isPresent() || !answer.payload().contains("\"DONE\"")) {
            throw new IllegalStateException("Control: " + action + " failed: " + answer);
        }
        console.say(Tone.ACT, "operator: " + action + ", " + reason);
        mark("operator: " + action);
    }

    /** Asks for another proof of a snapshot that has one, as an operator does. */
    Proof proveAgain(String snapshot) throws Exception {
        Optional<Proof> before = buckets.proof(snapshot);
        aws.invokeLater(VaultConfig.DR, VaultConfig.name("prove-snapshot"), "live",
                Event.json(Map.of("snapshot", snapshot)).toString());
        return awaitProof(snapshot, before);
    }

    /** Calls the leader of a side with all rights. A restored server knows home's tokens. */
    BaoServer.Answer call(Side side, String method, String path, Map<String, ?> body) {
        return servers.leader(side).server().call(method, path, servers.rootToken(), body.isEmpty() ? null : body);
    }

    /** Calls home's leader with all rights. */
    BaoServer.Answer home(String method, String path) {
        return call(Side.HOME, method, path, Map.of());
    }

    BaoServer.Answer home(String method, String path, Map<String, ?> body) {
        return call(Side.HOME, method, path, body);
    }

    /** A path in the folder that all servers can reach. */
    Path shared(String name) {
        return context.scratch().resolve("servers").resolve(name);
    }

    /** Mounts a KV engine of version 2 at home, and waits until it is ready. */
    void mountSecrets(String engine) throws Exception {
        home("POST", "sys/mounts/" + engine, Map.of("type", "kv-v2")).expect();
        awaitThat("home has the engine " + engine, () -> home("GET", engine + "/config").status() == 200);
    }

    /** Writes a version of a secret at home. */
    void writeSecret(String engine, String name, Map<String, ?> value) {
        home("POST", engine + "/data/" + name, Map.of("data", value)).expect();
    }

    /** The ARN of the key that signs the reports of drills. */
    String drillKey() {
        String alias = "alias/" + VaultConfig.name("drill");
        return aws.clients().kms(VaultConfig.DR).describeKey(it -> it.keyId(alias)).keyMetadata().arn();
    }

    /** Replaces the key of the static seal in the secret that proofs read. */
    void replaceSealKey() {
        sealKey = aws.clients()
                .secrets(VaultConfig.DR)
                .getSecretValue(it -> it.secretId(VaultConfig.SEAL_KEY))
                .secretString();
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        putSealKey(Base64.getEncoder().encodeToString(key));
        note(Tone.BAD, "the seal's key is replaced by a wrong one");
    }

    void restoreSealKey() {
        putSealKey(sealKey);
        note(Tone.GOOD, "the seal's key is the right one again");
    }

    private void putSealKey(String key) {
        aws.clients().secrets(VaultConfig.DR).putSecretValue(it -> it.secretId(VaultConfig.SEAL_KEY).secretString(key));
    }

    /**
     * Damages all snapshots in the DR region that are newer than {@code snapshot}; the schedule may have taken some.
     */
    void damageNewerThan(Manifest snapshot) {
        buckets.listed(VaultConfig.DR).stream().takeWhile(one -> !one.id().equals(snapshot.id())).forEach(this::damage);
    }

    void damage(Manifest snapshot) {
        buckets.damage(snapshot);
        note(Tone.BAD, snapshot.id() + " is damaged in " + VaultConfig.DR);
    }

    /** Kills the function that promotes as soon as it has initialised the standby. */
    void killInPromotion() {
        Thread.ofPlatform().daemon().start(() -> {
            var standby = servers.nodes(Side.DR).getFirst().server();
            Eventually.await("an initialised standby", Duration.ofMinutes(10),
                    () -> !Set.of(0, 501).contains(standby.health()));
            int killed = aws.kill(VaultConfig.DR, VaultConfig.name("promote"));
            note(Tone.BAD, "kill -9 for the function that promotes");
            check("promotion killed", killed == 1);
        });
    }

    /** Slows home's links and begins a snapshot; returns its id once half of it was read. */
    String beginSlowSnapshot() throws Exception {
        Manifest before = buckets.listed(VaultConfig.DR).getFirst();
        long bytesPerSecond = Math.max(16 * 1024, before.bytes() / 6);
        List<Links.Link> slow = links.from(VaultConfig.HOME, HOME_HOSTS);
        slow.forEach(link -> link.slow(bytesPerSecond));
        Instant minute = nextMinute();
        if (minute.getEpochSecond() % VaultConfig.SNAPSHOT_EVERY.toSeconds() == 0) {
            // The schedule's own snapshot of this minute would have the same id.
            minute = nextMinute();
        }
        String id = Manifest.id(before.vault(), minute, VaultConfig.SNAPSHOT_EVERY);
        console.say(Tone.ACT, "home's links carry " + bytesPerSecond / 1024 + " KiB/s; snapshot " + id + " begins");
        aws.invokeLater(VaultConfig.HOME, VaultConfig.name("take-snapshot"), "live", scheduledEvent(minute));
        await("half of a snapshot over a slow link",
                () -> slow.stream()
                        .map(Links.Link::slowed)
                        .filter(carried -> carried > before.bytes() / 2)
                        .findFirst()
                        .map(carried -> carried / 1024 + " KiB of it are read"));
        return id;
    }

    /** Waits for the snapshot that was being read at the event, and checks that it was taken again. */
    void awaitTakenAgain(String id) throws Exception {
        await("snapshot " + id, () -> buckets.find(id).map(_ -> "snapshot " + id + " is committed"));
        check("the snapshot was taken again after the leader was lost",
                buckets.find(id).orElseThrow().takenAt().isAfter(eventAt().orElseThrow()));
    }

    @Override
    public void close() {
        machines.close();
        servers.close();
        links.close();
    }
}
