package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.recovery.SecretRecovery;
import io.vaultdr.runtime.VaultSettings;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/** Recovered secrets in a bucket whose default encryption is KMS, and whose objects live a day. */
public record S3Recovered(S3Client s3, VaultSettings.Bucket bucket) implements SecretRecovery.RecoveredObjects {
    @Override
    public void put(String key, byte[] json) {
        String name = bucket.uri(key);
        PutObjectResponse written = AwsCalls.write("write " + name,
                () -> s3.putObject(it -> it.bucket(bucket.name()).key(key).contentType("application/json"),
                        RequestBody.fromBytes(json)));
        // Naming the algorithm in the request would take AWS's own key instead of the bucket's.
        if (written.serverSideEncryption() != ServerSideEncryption.AWS_KMS) {
            throw new Failure.Terminal("write " + name,
                    "the bucket encrypted it with " + written.serverSideEncryptionAsString() + " and not with KMS",
                    "Deploy the Proof stack again, which sets the bucket's encryption, and delete the object");
        }
    }
}
