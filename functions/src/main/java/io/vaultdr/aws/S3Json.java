package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Records as JSON objects of one bucket. Each call is given up after eight seconds.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html">Conditional writes</a>
 */
record S3Json(S3Client s3, VaultSettings.Bucket bucket) {
    private static final Duration CALL = Duration.ofSeconds(8);

    /** The limit of a small call. */
    static final Consumer<AwsRequestOverrideConfiguration.Builder> LIMIT = it -> it.apiCallTimeout(CALL);

    private static final int PRECONDITION_FAILED = 412;

    /** Another conditional write of the same key was under way; S3 asks to try again. */
    private static final int CONFLICT = 409;

    /** A record, and the ETag of the object that it was read from. */
    record Stored<T>(T value, String tag) {}

    /** Reads {@code key}; empty if there is no such object. */
    <T> Optional<Stored<T>> read(String key, Class<T> type) {
        return AwsCalls.find("read " + name(key), NoSuchKeyException.class, () -> {
            var object = s3.getObjectAsBytes(get -> get.bucket(bucket.name()).key(key).overrideConfiguration(LIMIT));
            try {
                return new Stored<>(Json.MAPPER.readValue(object.asByteArray(), type), object.response().eTag());
            } catch (IOException e) {
                throw new Failure.Terminal("read " + name(key), "it is no " + type.getSimpleName() + " of this version",
                        "Look at the object and its earlier versions", e);
            }
        });
    }

    /** Writes {@code key}, whatever is there. */
    void write(String key, Object value) {
        AwsCalls.write("write " + name(key), () -> put(key, value, put -> put));
    }

    /**
     * Replaces the version with {@code tag}; without a tag there must be no object. Returns the new ETag, or empty if
     * another writer was faster.
     */
    Optional<String> replace(String key, Optional<String> tag, Object value) {
        return AwsCalls.writeUnless("write " + name(key),
                e -> e.statusCode() == PRECONDITION_FAILED || e.statusCode() == CONFLICT,
                () -> put(key, value, put -> tag.isPresent() ? put.ifMatch(tag.get()) : put.ifNoneMatch("*")));
    }

    private String put(String key, Object value, UnaryOperator<PutObjectRequest.Builder> more) {
        return s3.putObject(more.apply(PutObjectRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .contentType("application/json")
                .checksumAlgorithm(ChecksumAlgorithm.CRC32)
                .overrideConfiguration(LIMIT)).build(), RequestBody.fromString(Json.text(value))).eTag();
    }

    String name(String key) {
        return bucket.uri(key);
    }
}
