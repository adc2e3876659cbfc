package io.vaultdr.promotion;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Runs SSM documents on the instances of a cluster. */
public interface NodeCommands {
    /**
     * Runs {@code document} on every instance with the cluster's tag, and waits for them up to {@code limit}.
     *
     * @return the result of each instance; empty if no instance has the tag
     * @throws Failure when the service doesn't answer
     */
    List<Run> run(VaultSettings.Cluster cluster, String document, Duration limit);

    /** Runs the wipe document on all nodes of {@code vault} except DR's, and says how it ended on each. */
    default String wipe(VaultSettings vault, String document) {
        // Delivery takes up to 30 s; the rest is for stopping and starting the server.
        Duration limit = Duration.ofSeconds(90);
        // At the same time, so that no wiped node joins one that still has the data.
        return Parallel
                .each(vault.sides().stream().filter(side -> side != Side.DR).toList(),
                        side -> run(vault.cluster(side), document, limit))
                .stream()
                .flatMap(List::stream)
                .map(run -> run.instance() + " " + run.detail())
                .collect(Collectors.joining(", "));
    }

    /**
     * The result of one instance.
     *
     * @param detail the service's status word, such as {@code DeliveryTimedOut}
     */
    record Run(String instance, Result result, String detail) {}

    /** How a document ended on an instance. */
    enum Result {
        /** It ran and succeeded. */
        SUCCEEDED,
        /** It ran and failed. */
        FAILED,
        /** The instance didn't answer in time. */
        UNANSWERED
    }
}
