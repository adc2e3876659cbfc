package io.vaultdr.promotion;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.RaftServer;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Waits until all nodes of a cluster <em>vote</em>. (Autopilot calls a cluster healthy before its followers vote.)
 */
public record Voters(VaultSettings.Cluster cluster, LeaderFinder leaders, Login login) {
    private static final Duration LOOK = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofSeconds(1);

    /**
     * Waits.
     *
     * @param version the version of the login's secret that the restored cluster knows
     * @param seen gets the number of voters each time; what it throws ends the wait
     * @return how many vote
     * @throws Failure.Retryable when they don't vote in time
     */
    public long await(Optional<String> version, Deadline deadline, LongConsumer seen) {
        VaultClient leader = leaders.require(cluster, LOOK);
        try (Login.Session session = login.to(cluster.login(), leader, Login.Intent.GROW, version)) {
            long[] newest = {0};
            return deadline.poll(POLL, () -> {
                long now = count(session).orElse(newest[0]);
                seen.accept(now);
                newest[0] = now;
                return now >= cluster.voters() ? Optional.of(now) : Optional.empty();
            })
                    .orElseThrow(() -> new Failure.Retryable("let " + cluster.voters() + " nodes vote",
                            newest[0] + " voted in time",
                            "Check whether the other nodes are running and blank, and why they don't join"));
        }
    }

    /** Empty if the leader is busy or changes, which happens while nodes join. */
    private Optional<Long> count(Login.Session session) {
        return leaders.find(cluster, LOOK)
                .active()
                .flatMap(
                        node -> Failure.emptyOn(Failure.Retryable.class, () -> node.raftConfiguration(session.token())))
                .map(servers -> servers.stream().filter(RaftServer::voter).count());
    }
}
