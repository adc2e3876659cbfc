package io.vaultdr.cluster;

import io.vaultdr.model.Secret;

import java.util.Optional;

/**
 * A secret in Secrets Manager. It is empty after the deployment. Its methods throw {@link io.vaultdr.model.Failure} if
 * a call fails.
 */
public interface StoredSecret {
    String region();

    Optional<Secret> value();

    /** Makes {@code value} the current one. */
    void put(Secret value);
}
