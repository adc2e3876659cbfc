package io.vaultdr.aws;

import io.vaultdr.cluster.StoredSecret;
import io.vaultdr.model.Secret;
import java.util.Optional;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.ResourceNotFoundException;

/** A secret in Secrets Manager. {@code secrets} is a client of {@code region}. */
public record SecretsManagerSecret(String region, SecretsManagerClient secrets, String name) implements StoredSecret {
    /** Whether the secret exists. Its value isn't read. */
    public boolean exists() {
        return AwsCalls
                .find("look for secret " + name, ResourceNotFoundException.class,
                        () -> secrets.describeSecret(it -> it.secretId(name)))
                .filter(found -> found.deletedDate() == null)
                .isPresent();
    }

    @Override
    public Optional<Secret> value() {
        return AwsCalls
                .find("read the secret " + name, ResourceNotFoundException.class,
                        () -> secrets.getSecretValue(it -> it.secretId(name)))
                .map(found -> found.secretString())
                .map(Secret::of);
    }

    /**
     * @see <a href=
     * "https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_PutSecretValue.html">PutSecretValue</a>
     */
    @Override
    public void put(Secret value) {
        AwsCalls.write("write the secret " + name + " in " + region,
                () -> secrets.putSecretValue(it -> it.secretId(name).secretString(value.reveal())));
    }
}
