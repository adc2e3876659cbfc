package io.vaultdr.aws;

import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.time.Instant;
import java.util.Optional;

/** When manifests were written into a bucket, as S3 says. */
public record S3CommitTimes(S3Client s3, VaultSettings.Bucket bucket) {
    public Optional<Instant> committedAt(String id) {
        String key = Manifest.key(id);
        return AwsCalls.find("look for " + bucket.uri(key), NoSuchKeyException.class,
                () -> s3.headObject(r -> r.bucket(bucket.name()).key(key)).lastModified());
    }
}
