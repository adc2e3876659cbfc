package io.vaultdr.promotion;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.VaultSettings;

import java.time.Duration;
import java.util.List;

/** Runs SSM documents on the instances of a cluster. */
public interface NodeCommands {
    /**
     * Runs {@code document} on every instance with the cluster's tag, and waits for them up to {@code limit}.
     *
     * @return the result of each instance; empty if no instance has the tag
     * @throws Failure when the service doesn't answer
     */
    List<Run> run(VaultSettings.Cluster cluster, String document, Duration limit);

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
