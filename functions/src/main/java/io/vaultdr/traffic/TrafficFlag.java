package io.vaultdr.traffic;

/**
 * A traffic flag. While it is raised, Route 53's health checks send clients to DR, even if Route 53's control plane is
 * down.
 */
public interface TrafficFlag {
    /** Its region and name, for people. */
    String place();

    boolean raised();

    /** Raises it. A repetition changes nothing. */
    void raise();
}
