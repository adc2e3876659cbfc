package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.LoginSecrets;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;

import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The logins' secrets in Secrets Manager of one region.
 *
 * @param secrets of {@code region}
 * @param intents the logins that the vault has
 */
public record SecretsManagerLogins(String region, SecretsManagerClient secrets, String login, Set<Intent> intents)
        implements LoginSecrets {
    private static final String CURRENT = "AWSCURRENT";

    /** The secrets in every region that home's account can write, home's first. */
    public static List<LoginSecrets> of(AwsClients aws, VaultSettings vault) {
        return VaultSetup.places(vault)
                .stream()
                .filter(place -> !place.copy())
                .<LoginSecrets>map(place -> new SecretsManagerLogins(place.region(), aws.secretsManager(place.region()),
                        place.login(), VaultSetup.intents(vault)))
                .toList();
    }

    @Override
    public Map<Intent, String> versions() {
        Map<String, String> named = Login.by(secrets).versions(login, intents);
        Map<Intent, String> versions = new EnumMap<>(Intent.class);
        for (Intent intent : intents) {
            String version = named.get(intent.toString());
            if (version != null) {
                versions.put(intent, version);
            }
        }
        return versions;
    }

    @Override
    public Secret value(Intent intent) {
        return new SecretsManagerSecret(region, secrets, name(intent)).value()
                .orElseThrow(() -> new Failure.Retryable("read the secret " + name(intent),
                        "it existed a moment ago and is gone", "The next run looks for it again"));
    }

    /**
     * @see <a href=
     * "https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_PutSecretValue.html">PutSecretValue</a>
     */
    @Override
    public void put(Intent intent, String version, Secret value) {
        String tried = "write the secret " + name(intent) + " in " + region;
        var answer = AwsCalls.write(tried, () -> secrets.putSecretValue(
                it -> it.secretId(name(intent)).clientRequestToken(version).secretString(value.reveal())));
        if (!answer.versionStages().contains(CURRENT)) {
            throw new Failure.Terminal(tried, "version " + version + " exists but isn't the current one",
                    "Somebody has moved the label " + CURRENT + " by hand. Move it to that version");
        }
    }

    private String name(Intent intent) {
        return login + "/" + intent;
    }
}
