package io.vaultdr.traffic;

import io.vaultdr.model.Side;
import io.vaultdr.runtime.Deadline;

/** The two weighted DNS records of the name that clients use. */
public interface WeightedRecords {
    Weights read();

    /**
     * Gives {@code side} all the weight and the other side none, and waits until all of Route 53's servers have the
     * change.
     *
     * @throws io.vaultdr.model.Failure.OutcomeUnknown when not all servers have the change at the deadline
     */
    void turnTo(Side side, Deadline deadline);

    /** The two weights. If both were 0, clients would be spread evenly. */
    record Weights(long home, long dr) {
        /** Whether all the weight is on {@code side}. */
        public boolean turnedTo(Side side) {
            return side == Side.HOME ? home > 0 && dr == 0 : dr > 0 && home == 0;
        }
    }
}
