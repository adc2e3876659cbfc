package io.vaultdr.promotion;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;

import java.time.Duration;
import java.time.Instant;

/**
 * Starts the first DR node, if none runs before a failover. It may be killed and run again.
 */
public record PilotLight(VaultSettings.Cluster cluster, Capacity capacity, LeaderFinder leaders) {
    private static final String ASKED = "askedForFirstNode";
    private static final String BOOT = "bootMillis";
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofSeconds(5);

    /** Usually an instance and its server need a minute or two. */
    private static final Duration BOOTING = Duration.ofMinutes(8);

    /**
     * Asks the group for one instance, unless it already wants some, and waits until a node answers. From then on the
     * group terminates no instance. Whether the node is blank is checked later.
     *
     * @throws Failure.Retryable when none answers in time
     */
    public void start(Journal journal, Deadline deadline) {
        if (answers()) {
            return;
        }
        if (!journal.remembered().containsKey(ASKED)) {
            journal.remember(ASKED, deadline.clock().instant().toString());
        }
        capacity.suspendTermination();
        if (capacity.size().desired() < 1) {
            capacity.want(1);
        }
        if (!deadline.within(BOOTING).await(POLL, this::answers)) {
            throw new Failure.Retryable("start the DR side's first node",
                    "none of " + cluster.nodes() + " answers, although the group was asked for one instance",
                    "Look at the group's activities: AWS may have no capacity for its "
                            + "instance type. Also look at the instance's log");
        }
        Instant asked = Instant.parse(journal.remembered().getOrDefault(ASKED, ""));
        journal.remember(BOOT, Long.toString(Duration.between(asked, deadline.clock().instant()).toMillis()));
    }

    /**
     * Checks whether the group could start all nodes.
     *
     * @return how many instances it wants now
     * @throws Failure.Terminal where it may not have enough instances
     */
    public int dryRun() {
        Capacity.Size size = capacity.size();
        if (size.max() < cluster.voters()) {
            throw new Failure.Terminal("rehearse the start of the DR side",
                    "its group may have only " + size.max() + " instances, expected " + cluster.voters(),
                    "Raise the group's maximum size");
        }
        return size.desired();
    }

    private boolean answers() {
        return !(leaders.find(cluster, LOOK) instanceof Finding.NoneActive none && none.silent());
    }
}
