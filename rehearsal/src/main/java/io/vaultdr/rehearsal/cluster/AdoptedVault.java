package io.vaultdr.rehearsal.cluster;

import static io.vaultdr.rehearsal.VaultConfig.region;

import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Side;
import io.vaultdr.rehearsal.Clients;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.CustomerSetup;
import io.vaultdr.rehearsal.RehearsalContext;
import io.vaultdr.rehearsal.VaultApi;
import io.vaultdr.rehearsal.VaultConfig;
import io.vaultdr.rehearsal.aws.Relay;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.testing.BaoCluster;
import io.vaultdr.testing.BaoServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An active-active vault that begins as three servers that the user runs. Its steps are those of
 * docs/runbooks/spread.md.
 */
final class AdoptedVault extends ActiveActiveVault {
    private final BaoCluster old;

    /** The old cluster's own address. */
    private final String address = aws.network().prefix(VaultConfig.HOME) + ".200";

    private final Relay balancer;

    private volatile boolean moved;

    AdoptedVault(RehearsalContext context) throws IOException {
        super(context, "observe", false);
        old = BaoCluster.blank(3, Optional.of(tls), Optional.of(context.seals().of(Side.HOME))).initialize();
        var node = new InetSocketAddress(InetAddress.getLoopbackAddress(), old.addresses().getLast().getPort());
        balancer = Relay.listen(InetAddress.ofLiteral(address), 8_200,
                client -> Relay.carry(client, node, Duration.ZERO, (_, _) -> true));
    }

    @Override
    protected Config configure(String zone) throws IOException {
        return configure(zone, Optional.of("{ address: \"https://" + address + ":8200\", nodes: [127.0.0.1/32] }"));
    }

    @Override
    void launch() {
        // No machine starts until the scenario brings its region back.
        Side.ACTIVE_ACTIVE.forEach(side -> aws.groups().lose(VaultConfig.region(side)));
        super.launch();
    }

    @Override
    Clients.Login initialise(Config config) throws Exception {
        CustomerSetup.run(context, config, old.rootToken(), tls, old.leader().address());
        home = VaultApi.at(tls.trust(), old.leader().address()).with(old.rootToken());
        return Clients.setUp(home);
    }

    @Override
    protected List<URI> addresses(Side side) {
        return moved ? super.addresses(side) : old.addresses();
    }

    @Override
    public Manifest takeSnapshot() {
        return takeSnapshot(region(leadingSide().orElse(Side.HOME)));
    }

    @Override
    protected void awaitSteady() throws Exception {
        old.awaitVoters(3);
        changeSentinel();
    }

    /** Lets the clients use their own regions' addresses, once all new nodes vote. */
    void moveClients() throws Exception {
        awaitThat("the new nodes vote", starting(), () -> layout().equals(List.of(2, 2, 1)));
        note(Tone.ACT, "clients move to the new addresses");
        moved = true;
        askAt(Side.HOME);
    }

    /** Stops and removes the old nodes one by one, the leader last. */
    void removeOldNodes() throws Exception {
        for (BaoServer node : Stream.concat(old.standbys().stream(), Stream.of(old.leader())).toList()) {
            note(Tone.ACT, "the old node " + node.spec().id() + " is stopped and removed");
            node.stop();
            changeSentinel();
            home.expect("POST", "sys/storage/raft/remove-peer", Map.of("server_id", node.spec().id()));
        }
    }

    @Override
    public void close() {
        try (old; balancer) {
            super.close();
        }
    }
}
