package io.vaultdr.vault;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.ResourceNotFoundException;

import java.io.IOException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Logs in with an AppRole, or with the function's own AWS role if the cluster has that login.
 *
 * <p>
 * An AppRole's credentials are those that {@code ./vault-dr setup} left in Secrets Manager of the function's own
 * region: {@code <login>/<intent>} holds {@code {"role_id":…, "secret_id":…, "secret_id_accessor":…}}.
 *
 * <p>
 * A rotation makes a new version of the secret, whose version id is the secret id's accessor, in every region. A
 * restored cluster knows only the secret ids that are older than its snapshot, so its manifest names the version of
 * each intent, and the login goes back to it.
 *
 * @param identity signs the logins by AWS; empty outside a function
 */
public record Login(SecretsManagerClient secrets, Optional<SignedIdentity> identity) {
    /** The mount of the AppRole auth method. Only vault-dr uses it, so it can choose the settings. */
    public static final String MOUNT = "vault-dr";

    /** What a person does about a login or a policy that is missing or old. */
    static final String RUN_SETUP = "Run ./vault-dr setup for this vault and apply what it prints";

    private static final Logger LOG = LoggerFactory.getLogger(Login.class);
    private static final String CURRENT = "AWSCURRENT";

    /** The logins. Each has its own role and policy. */
    public enum Intent {
        /** Takes snapshots, writes the canary. */
        SNAPSHOT,
        /** Reads the canary, writes beside it. */
        VERIFY,
        /** Watches nodes join. */
        GROW,
        /** Reads the canary of a restored server and counts its contents. */
        PROVE,
        /** Reads the secrets that the configuration allows to recover from a snapshot. */
        RECOVER,
        /** Issues and destroys the secret ids of all logins. */
        ROTATE,
        /** Looks at the Raft configuration, makes a leader step down and removes peers. */
        RETIRE,
        /** Reads what was set up, to notice changes. */
        CONFIGURE,
        /**
         * For people: begins to generate a root token, which needs the recovery keys too. After a restore, this is how
         * administrators log in.
         */
        BREAK_GLASS;

        /**
         * The logins of a vault's clusters. A restore copies them from home to DR, so both sides have the same.
         *
         * @param made whether the CDK app made one of them; vault-dr doesn't manage the nodes of other clusters
         */
        public static Set<Intent> of(boolean made) {
            Set<Intent> all = EnumSet.allOf(Intent.class);
            if (!made) {
                all.removeAll(EnumSet.of(RETIRE, CONFIGURE));
            }
            return Collections.unmodifiableSet(all);
        }

        /**
         * Whether it is for a server that was just restored. It always uses the AppRole, because such a server may not
         * reach AWS.
         */
        public boolean restored() {
            return switch (this) {
                case VERIFY, GROW, PROVE, RECOVER, BREAK_GLASS -> true;
                case SNAPSHOT, ROTATE, RETIRE, CONFIGURE -> false;
            };
        }

        /** Its name in secrets, roles and policies. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** The role and the policy on the server. */
        public String role() {
            return "vault-dr-" + this;
        }
    }

    /** Logs in with secrets that {@code client} reads. */
    public static Login by(SecretsManagerClient client) {
        return new Login(client, Optional.empty());
    }

    /** The same, but it logs in as {@code identity} if a cluster has the AWS auth method. */
    public static Login by(SecretsManagerClient client, SignedIdentity identity) {
        return new Login(client, Optional.of(identity));
    }

    /**
     * A token that is revoked when it is closed.
     *
     * @param version the version of the secret in Secrets Manager; empty after a login by AWS
     */
    public record Session(VaultClient node, Secret token, Optional<String> version) implements AutoCloseable {
        /** Revokes the token. If that fails, logs a warning: the token expires by itself. */
        @Override
        public void close() {
            try {
                node.revokeSelf(token);
            } catch (Failure e) {
                LOG.warn("The token was not revoked and stays until it expires", e);
            }
        }
    }

    /**
     * Logs in to a serving node. Uses AWS if the cluster has that login, and otherwise the current version of the
     * secret.
     *
     * @throws Failure as {@link #to(String, VaultClient, Intent, Optional)}
     */
    public Session to(VaultSettings.Cluster cluster, VaultClient node, Intent intent) {
        Optional<VaultSettings.AwsLogin> aws = cluster.awsLogin().filter(_ -> !intent.restored());
        if (aws.isEmpty()) {
            return to(cluster.login(), node, intent, Optional.empty());
        }
        Secret signed = signer().login(aws.get(), intent.role());
        return new Session(node, node.loginByAws(aws.get().mount(), signed), Optional.empty());
    }

    private SignedIdentity signer() {
        return identity.orElseThrow(() -> new Failure.Terminal("log in by AWS", "this isn't a function of vault-dr",
                "Let the function do it: ./vault-dr invoke"));
    }

    /**
     * Logs in with {@code version} of the secret. If that is gone or the node doesn't know it, uses the current one.
     *
     * @param login the prefix of the secrets' names
     * @param version from the manifest of the snapshot that was restored on the node
     * @throws Failure.Terminal if the secret is missing or isn't what setup wrote, or the node doesn't know it
     * @throws Failure.Retryable if Secrets Manager or the node doesn't answer
     */
    public Session to(String login, VaultClient node, Intent intent, Optional<String> version) {
        String name = login + "/" + intent;
        if (version.isPresent()) {
            try {
                return to(name, node, version.get());
            } catch (Failure.Terminal e) {
                LOG.warn("The current login is tried instead: {}", e.getMessage());
            }
        }
        return to(name, node, "");
    }

    /**
     * Logs in to {@code node} with exactly {@code version} of the cluster's secret.
     *
     * @throws Failure as {@link #to(String, VaultClient, Intent, Optional)}
     */
    public Session with(String version, VaultSettings.Cluster cluster, VaultClient node, Intent intent) {
        return to(cluster.login() + "/" + intent, node, version);
    }

    /**
     * Prepares a login without sending it: reads the current secret, or signs the request for AWS. A dry run does this
     * if no node can accept a login.
     *
     * @throws Failure.Terminal if the secret is missing or isn't what setup wrote
     */
    public void check(VaultSettings.Cluster cluster, Intent intent) {
        if (cluster.awsLogin().isPresent() && !intent.restored()) {
            signer().login(cluster.awsLogin().get(), intent.role());
        } else {
            check(cluster.login(), intent);
        }
    }

    /** The same, by the prefix of the secrets' names. */
    public void check(String login, Intent intent) {
        read(login + "/" + intent, "");
    }

    private Session to(String name, VaultClient node, String version) {
        Credentials read = read(name, version);
        return new Session(node, node.login(read.role(), read.id()), Optional.of(read.version()));
    }

    private record Credentials(Secret role, Secret id, String version) {}

    private Credentials read(String name, String version) {
        GetSecretValueResponse read = asked(name,
                () -> secrets.getSecretValue(r -> r.secretId(name).versionId(version.isEmpty() ? null : version)));
        JsonNode secret;
        try {
            secret = Json.MAPPER.readTree(Optional.ofNullable(read.secretString()).orElse(""));
        } catch (IOException e) {
            // Not kept as the cause: the parser quotes what it read.
            throw unusable(name, "no JSON");
        }
        String role = secret.path("role_id").asText();
        String id = secret.path("secret_id").asText();
        if (role.isEmpty() || id.isEmpty()) {
            throw unusable(name, "no JSON with role_id and secret_id");
        }
        return new Credentials(Secret.of(role), Secret.of(id), read.versionId());
    }

    /**
     * The current version of each intent's secret, by the intent's name. Intents without a secret are missing. No value
     * is read.
     *
     * @param login the prefix of the secrets' names
     * @param intents the logins that are looked for
     */
    public Map<String, String> versions(String login, Set<Intent> intents) {
        Map<String, String> versions = new TreeMap<>();
        for (Intent intent : intents) {
            current(login + "/" + intent).ifPresent(version -> versions.put(intent.toString(), version));
        }
        return versions;
    }

    private Optional<String> current(String name) {
        return asked(name, () -> {
            try {
                return secrets.describeSecret(r -> r.secretId(name))
                        .versionIdsToStages()
                        .entrySet()
                        .stream()
                        .filter(version -> version.getValue().contains(CURRENT))
                        .map(Map.Entry::getKey)
                        .findFirst();
            } catch (ResourceNotFoundException e) {
                return Optional.empty();
            }
        });
    }

    private static <T> T asked(String name, Supplier<T> call) {
        try {
            return call.get();
        } catch (ResourceNotFoundException e) {
            throw unusable(name, "no such secret, or no such version of it, in this region");
        } catch (SdkException e) {
            if (e instanceof AwsServiceException answer && answer.statusCode() / 100 == 4
                    && !answer.isThrottlingException()) {
                throw unusable(name, answer.awsErrorDetails().errorCode());
            }
            throw new Failure.Retryable("read the secret " + name, "Secrets Manager gave no answer",
                    "Check that the function's network reaches Secrets Manager", e);
        }
    }

    private static Failure unusable(String name, String seen) {
        return new Failure.Terminal("read the secret " + name, seen, RUN_SETUP);
    }
}
