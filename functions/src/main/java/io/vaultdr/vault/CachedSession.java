package io.vaultdr.vault;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Failure;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/**
 * Keeps a token between the invocations of a function that runs every minute, because logging in each time would cost
 * more than its work. Other functions log in and revoke: {@link Login.Session}.
 *
 * <p>
 * Before each use it asks the server for the token's time to live. If the server doesn't know the token any more, it
 * logs in again. In the last third of its life it renews the token, or replaces it if the server doesn't renew it. If
 * Lambda ends the environment, the token expires after twenty minutes.
 */
public final class CachedSession {
    private static final Logger LOG = LoggerFactory.getLogger(CachedSession.class);

    /** Longer than any use of a token. */
    private static final Duration LEAST = Duration.ofMinutes(2);

    private final Function<VaultClient, Login.Session> login;
    private final Duration least;
    private Login.@Nullable Session kept;

    /** Uses {@code login} when it has no token. */
    public CachedSession(Function<VaultClient, Login.Session> login) {
        this(login, LEAST);
    }

    /**
     * @param least how long a token must still live when it is used
     */
    CachedSession(Function<VaultClient, Login.Session> login, Duration least) {
        this.login = login;
        this.least = least;
    }

    /**
     * A session at any node of the cluster. It lives long enough for one use. Leave it open: closing it would revoke
     * its token.
     *
     * @throws Failure as {@link Login#to(io.vaultdr.runtime.VaultSettings.Cluster, VaultClient, Login.Intent)}, or if
     * the node doesn't answer
     */
    public synchronized Login.Session at(VaultClient node) {
        if (kept != null) {
            Login.Session here = new Login.Session(node, kept.token(), kept.version());
            if (lives(here)) {
                return here;
            }
            kept = null;
        }
        Login.Session fresh = login.apply(node);
        kept = fresh;
        return fresh;
    }

    private boolean lives(Login.Session known) {
        JsonNode token;
        try {
            token = known.node().read(known.token(), "auth/token/lookup-self");
        } catch (Failure.Terminal e) {
            LOG.info("The kept token is not known any more: {}", e.getMessage());
            return false;
        }
        Duration left = Duration.ofSeconds(token.path("ttl").asLong());
        Duration whole = Duration.ofSeconds(token.path("creation_ttl").asLong());
        if (left.multipliedBy(3).compareTo(whole) <= 0) {
            left = renewed(known, left);
        }
        if (left.compareTo(least) >= 0) {
            return true;
        }
        known.close();
        return false;
    }

    /** Tries to renew the token. Returns its remaining time to live. */
    private static Duration renewed(Login.Session known, Duration left) {
        try {
            JsonNode answer = known.node().write(known.token(), "auth/token/renew-self", Map.of());
            return Duration.ofSeconds(answer.path("auth").path("lease_duration").asLong());
        } catch (Failure e) {
            LOG.warn("The kept token was not renewed and ends in {}", left, e);
            return left;
        }
    }
}
