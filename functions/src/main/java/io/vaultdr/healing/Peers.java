package io.vaultdr.healing;

import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;

import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The peers of an active-active cluster, as its leader sees them. */
public record Peers(List<Peer> all) {
    /** A server of the Raft configuration; {@code healthy} is what autopilot says, and {@code port} is that of Raft. */
    public record Peer(String id, Side side, boolean voter, boolean leader, boolean healthy, String version,
            int port) {}

    static Peers read(Login.Session session, VaultSettings vault) {
        VaultClient.Autopilot state = session.node().autopilotState(session.token());
        return new Peers(session.node()
                .raftConfiguration(session.token())
                .stream()
                .map(it -> new Peer(it.nodeId(), vault.activeActive().orElseThrow().sideOf(it.address()), it.voter(),
                        it.leader(), it.leader() || state.healthyServers().contains(it.nodeId()),
                        state.versions().getOrDefault(it.nodeId(), ""), URI.create("//" + it.address()).getPort()))
                .toList());
    }

    Optional<Peer> leader() {
        return all.stream().filter(Peer::leader).findFirst();
    }

    boolean ledFrom(Side side) {
        return of(side).stream().anyMatch(Peer::leader);
    }

    List<Peer> of(Side side) {
        return all.stream().filter(it -> it.side() == side).toList();
    }

    /** How many healthy voters a side has. */
    int live(Side side) {
        return (int) all.stream().filter(it -> it.side() == side && it.voter() && it.healthy()).count();
    }

    /** The sides that have peers, but no healthy one. */
    List<Side> absent() {
        Set<Side> absent = EnumSet.noneOf(Side.class);
        all.forEach(it -> absent.add(it.side()));
        all.stream().filter(Peer::healthy).forEach(it -> absent.remove(it.side()));
        return List.copyOf(absent);
    }

    /** Whether every peer is a healthy voter. */
    boolean steady() {
        return all.stream().allMatch(it -> it.voter() && it.healthy());
    }

    /** Whether the healthy voters of the other sides are a majority. */
    boolean survivesWithout(Side side) {
        return Side.ACTIVE_ACTIVE.stream()
                .filter(it -> it != side)
                .mapToInt(this::live)
                .sum() > all.stream().filter(Peer::voter).count() / 2;
    }

    /** The sides whose loss would stop the cluster. */
    List<Side> critical() {
        return Side.ACTIVE_ACTIVE.stream().filter(side -> !survivesWithout(side)).toList();
    }
}
