package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.SnapshotStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A vault's snapshots in one S3 bucket: archives under {@code archives/}, the manifests that commit them under
 * {@code manifests/}. Objects are never overwritten; a bucket in another account wouldn't allow it. S3 verifies the
 * CRC-32 of each part. Calls without an archive have a limit of eight seconds, so that a region that is down costs
 * little time.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html">Conditional writes</a>
 */
public final class S3Bucket implements SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(S3Bucket.class);

    /** The limit of a call that moves or joins parts. */
    private static final Consumer<AwsRequestOverrideConfiguration.Builder> LARGE = it -> it
            .apiCallTimeout(Duration.ofMinutes(2));

    /** The newest manifests are searched in this time. If there are too few, all are listed. */
    private static final Duration RECENT = Duration.ofDays(2);

    private static final int PRECONDITION_FAILED = 412;
    private static final String AGAIN = "It is looked for, and tried again";

    private final Supplier<S3Client> s3;
    private final VaultSettings.Bucket bucket;
    private final VaultId vault;
    private final Clock clock;

    /** The snapshots of {@code vault} in {@code bucket}. The SDK's client is made at the first call. */
    public S3Bucket(AwsClients clients, VaultSettings.Bucket bucket, VaultId vault, Clock clock) {
        this(() -> clients.s3(bucket), bucket, vault, clock);
    }

    S3Bucket(Supplier<S3Client> s3, VaultSettings.Bucket bucket, VaultId vault, Clock clock) {
        this.s3 = s3;
        this.bucket = bucket;
        this.vault = vault;
        this.clock = clock;
    }

    @Override
    public String region() {
        return bucket.region();
    }

    @Override
    public List<Manifest> newest(int limit) {
        return newestIds(limit).stream()
                .map(id -> committed(id).orElseThrow(() -> new Failure.Retryable("read " + name(Manifest.key(id)),
                        "it was listed and is gone", "List again")))
                .toList();
    }

    @Override
    public List<String> newestIds(int limit) {
        List<String> keys = keys(Manifest.key(Manifest.id(vault, clock.instant().minus(RECENT), RECENT)));
        if (keys.size() < limit) {
            keys = keys("");
        }
        return keys.reversed()
                .stream()
                .limit(limit)
                .map(key -> key.substring("manifests/".length(), key.length() - ".json".length()))
                .toList();
    }

    private List<String> keys(String after) {
        return AwsCalls.read("list manifests in " + bucket.name(),
                () -> s3.get()
                        .listObjectsV2Paginator(ListObjectsV2Request.builder()
                                .bucket(bucket.name())
                                .prefix("manifests/" + vault + "-")
                                .startAfter(after)
                                .overrideConfiguration(S3Json.LIMIT)
                                .build())
                        .contents()
                        .stream()
                        .map(S3Object::key)
                        .filter(key -> Manifest.isKeyOf(vault, key))
                        .filter(key -> key.endsWith(".json"))
                        .toList());
    }

    @Override
    public Found find(Manifest snapshot) {
        String key = snapshot.archiveKey();
        return AwsCalls.read("read " + name(key), () -> {
            try {
                return new Found.Here(s3.get().getObject(r -> r.bucket(bucket.name()).key(key)));
            } catch (NoSuchKeyException e) {
                return new Found.Missing();
            } catch (InvalidObjectStateException e) {
                return new Found.Frozen(e.storageClassAsString());
            }
        });
    }

    @Override
    public Optional<Manifest> committed(String id) {
        return objects().read(Manifest.key(id), Manifest.class).map(S3Json.Stored::value);
    }

    @Override
    public boolean commit(Manifest manifest) {
        String key = Manifest.key(manifest.id());
        Failure refused = new Failure.Retryable("write " + name(key), "another write of it was in progress", AGAIN);
        try {
            if (objects().replace(key, Optional.empty(), manifest).isPresent()) {
                return true;
            }
        } catch (Failure e) {
            refused = e;
        }
        // There is one already, or no answer came. Its nonce shows whether this call wrote it.
        Optional<Manifest> there = committed(manifest.id());
        if (there.isEmpty()) {
            throw refused;
        }
        return there.get().nonce().equals(manifest.nonce());
    }

    @Override
    public int sweep(Instant before) {
        String youngest = Manifest.archiveKey(Manifest.id(vault, before, Duration.ofMinutes(1)), "");
        return AwsCalls.read("list uploads in " + bucket.name(), () -> {
            int swept = 0;
            for (var upload : s3.get()
                    .listMultipartUploadsPaginator(r -> r.bucket(bucket.name())
                            .prefix("archives/" + vault + "-")
                            .overrideConfiguration(S3Json.LIMIT))
                    .uploads()) {
                // Both must be old: a copy of an old snapshot may have begun just now.
                if (Manifest.isKeyOf(vault, upload.key()) && upload.initiated().isBefore(before)
                        && upload.key().compareTo(youngest) < 0) {
                    abort(upload.key(), upload.uploadId());
                    swept++;
                }
            }
            return swept;
        });
    }

    private void abort(String key, String uploadId) {
        s3.get()
                .abortMultipartUpload(
                        r -> r.bucket(bucket.name()).key(key).uploadId(uploadId).overrideConfiguration(S3Json.LIMIT));
    }

    @Override
    public Upload begin(String key) {
        String uploadId = AwsCalls.write("begin to upload " + name(key),
                () -> s3.get()
                        .createMultipartUpload(r -> r.bucket(bucket.name())
                                .key(key)
                                .contentType("application/gzip")
                                .checksumAlgorithm(ChecksumAlgorithm.CRC32)
                                .overrideConfiguration(S3Json.LIMIT))
                        .uploadId());
        return new S3Upload(key, uploadId);
    }

    private final class S3Upload implements Upload {
        private final String key;
        private final String uploadId;

        private S3Upload(String key, String uploadId) {
            this.key = key;
            this.uploadId = uploadId;
        }

        @Override
        public Part put(int number, Content content) {
            ContentStreamProvider stream = ContentStreamProvider.fromInputStreamSupplier(content.source());
            // Sent as a header. If the SDK computed it, it would send it after the part, in an encoding that
            // doubles the processor time.
            String checksum = Base64.getEncoder()
                    .encodeToString(ByteBuffer.allocate(Integer.BYTES).putInt(content.crc32()).array());
            UploadPartResponse part = AwsCalls.write("upload part " + number + " of " + name(key), () -> s3.get()
                    .uploadPart(
                            r -> r.bucket(bucket.name())
                                    .key(key)
                                    .uploadId(uploadId)
                                    .partNumber(number)
                                    .checksumCRC32(checksum)
                                    .overrideConfiguration(LARGE),
                            RequestBody.fromContentProvider(stream, content.length(), "application/octet-stream")));
            return new Part(number, part.eTag(), checksum);
        }

        @Override
        public void complete(List<Part> parts) {
            List<CompletedPart> completed = parts.stream()
                    .map(part -> CompletedPart.builder()
                            .partNumber(part.number())
                            .eTag(part.tag())
                            .checksumCRC32(part.checksum())
                            .build())
                    .toList();
            try {
                s3.get()
                        .completeMultipartUpload(r -> r.bucket(bucket.name())
                                .key(key)
                                .uploadId(uploadId)
                                .multipartUpload(m -> m.parts(completed))
                                .ifNoneMatch("*")
                                .overrideConfiguration(LARGE));
            } catch (SdkException e) {
                // If an earlier call succeeded and its answer was lost, the upload is gone and the object is there.
                if (!exists()) {
                    throw AwsCalls.failure("complete " + name(key), e, true, AGAIN);
                }
                if (e instanceof SdkServiceException refused && refused.statusCode() == PRECONDITION_FAILED) {
                    // Another upload had completed the object. The parts of this one would cost money.
                    abort();
                }
            }
        }

        /** Lists the key, because the role may not read objects of another account. */
        private boolean exists() {
            return AwsCalls.read("look for " + name(key),
                    () -> s3.get()
                            .listObjectsV2(r -> r.bucket(bucket.name()).prefix(key).overrideConfiguration(S3Json.LIMIT))
                            .contents()
                            .stream()
                            .anyMatch(object -> object.key().equals(key)));
        }

        @Override
        public void abort() {
            try {
                S3Bucket.this.abort(key, uploadId);
            } catch (SdkException e) {
                LOG.warn("An upload could not be given up; a later run sweeps it (bucket {}, {})", bucket.name(),
                        e.getMessage());
            }
        }
    }

    private S3Json objects() {
        return new S3Json(s3.get(), bucket);
    }

    private String name(String key) {
        return objects().name(key);
    }
}
