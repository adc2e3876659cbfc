package io.vaultdr.failover;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.VaultClient;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Probes a side by looking for its active node. Only an answer of that node itself counts: after a lost quorum,
 * standbys still name a dead leader.
 */
public record LeaderProbe(VaultSettings vault, LeaderFinder finder) implements Probing.Probe {
    @Override
    public Probing.Finding look(Side side, Duration limit) {
        return switch (finder.find(vault.cluster(side), limit)) {
            case LeaderFinder.Finding.Active(VaultClient node, _) ->
                new Probing.Finding(Observation.Evidence.REACHED, committedIndex(node));
            case LeaderFinder.Finding.NoneActive none -> new Probing.Finding(evidence(none), OptionalLong.empty());
        };
    }

    private static Observation.Evidence evidence(LeaderFinder.Finding.NoneActive none) {
        if (none.silent()) {
            return Observation.Evidence.SILENT;
        }
        return none.sealed() ? Observation.Evidence.SEALED : Observation.Evidence.NO_ACTIVE;
    }

    /** Only needed to estimate the loss, so a leader that doesn't answer this still counts as reached. */
    private static OptionalLong committedIndex(VaultClient node) {
        return Failure.emptyOn(Failure.class, () -> node.leader().committedIndex()).orElse(OptionalLong.empty());
    }
}
