package io.vaultdr.setup;

import io.vaultdr.model.Secret;
import io.vaultdr.vault.Login.Intent;

import java.util.Map;

/** The secrets of the logins in one region. All methods throw {@link io.vaultdr.model.Failure} if a call fails. */
public interface LoginSecrets {
    String region();

    /** The current version of each login's secret. A login without a secret is missing. */
    Map<Intent, String> versions();

    /** The current value of a login's secret. */
    Secret value(Intent intent);

    /**
     * Sets the current value of an existing secret. A repetition with the same version changes nothing. It fails if
     * that version was replaced in the meantime.
     *
     * @param version the accessor of the secret id in {@code value}
     */
    void put(Intent intent, String version, Secret value);
}
