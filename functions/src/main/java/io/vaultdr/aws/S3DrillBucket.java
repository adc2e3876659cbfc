package io.vaultdr.aws;

import io.vaultdr.drill.DrillBucket;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.VaultSettings;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.util.Optional;

/** The drills' bucket, whose default retention locks what is written into it. */
public record S3DrillBucket(S3Client s3, VaultSettings.Bucket bucket) implements DrillBucket {
    private static final int PRECONDITION_FAILED = 412;

    @Override
    public Optional<byte[]> read(String key) {
        return AwsCalls.find("read " + place(key), NoSuchKeyException.class,
                () -> s3.getObjectAsBytes(r -> r.bucket(bucket.name()).key(key)).asByteArray());
    }

    @Override
    public byte[] writeOnce(String key, byte[] bytes, String contentType) {
        boolean written = AwsCalls.writeUnless("write " + place(key), e -> e.statusCode() == PRECONDITION_FAILED,
                () -> s3.putObject(r -> r.bucket(bucket.name())
                        .key(key)
                        .ifNoneMatch("*")
                        .contentType(contentType)
                        .checksumAlgorithm(ChecksumAlgorithm.CRC32), RequestBody.fromBytes(bytes)))
                .isPresent();
        return written
                ? bytes
                : read(key).orElseThrow(() -> new Failure.Retryable("write " + place(key),
                        "another attempt wrote it, and now it is gone", "It is written again"));
    }

    @Override
    public String place(String key) {
        return bucket.uri(key);
    }
}
