package io.vaultdr.vault;

import io.vaultdr.runtime.VaultSettings;

import java.net.URI;

/** Makes a client for one node of a cluster, with that cluster's CA and server name. */
public interface VaultClients {
    /** A client for one node. It connects at its first call. */
    VaultClient at(VaultSettings.Cluster cluster, URI node);

    /** The same with new connections. A load balancer may send them to another node. */
    default VaultClient anew(VaultSettings.Cluster cluster, URI node) {
        return at(cluster, node);
    }
}
