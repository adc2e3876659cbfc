package io.vaultdr.model;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/**
 * A vault's servers in one region. With a standby there are two clusters, home and DR, and the ledger says which one
 * serves. An active-active vault has one cluster over home, second and third.
 */
public enum Side {
    HOME, DR, SECOND, THIRD;

    /** The sides of a vault with a standby. */
    public static final List<Side> WITH_STANDBY = List.of(HOME, DR);

    /** The sides of an active-active vault. */
    public static final List<Side> ACTIVE_ACTIVE = List.of(HOME, SECOND, THIRD);

    /**
     * How many of {@code nodes} voters this side has if they are spread evenly over {@code sides}; earlier ones get
     * more.
     */
    public int share(int nodes, List<Side> sides) {
        return Math.ceilDiv(nodes - sides.indexOf(this), sides.size());
    }

    /** The other cluster of a vault with a standby. */
    public Side other() {
        return this == HOME ? DR : HOME;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
