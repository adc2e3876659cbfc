package io.vaultdr.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What S3 answers and moto doesn't: short pages, and when an upload was begun. */
class S3BucketTest {
    private static final Instant NOW = Instant.parse("2026-11-23T17:00:00Z");
    private static final Instant ABANDONED = NOW.minusSeconds(1200);
    private static final VaultSettings.Bucket BUCKET = new VaultSettings.Bucket("eu-west-1", "snapshots",
            "123456789012");

    private final S3Client s3 = mock(S3Client.class, CALLS_REAL_METHODS);
    private final List<String> givenUp = new ArrayList<>();

    @BeforeEach
    void answer() {
        doAnswer(call -> {
            AbortMultipartUploadRequest request = call.getArgument(0);
            givenUp.add(request.uploadId());
            return AbortMultipartUploadResponse.builder().build();
        }).when(s3).abortMultipartUpload(any(AbortMultipartUploadRequest.class));
    }

    @Test
    void listsItsOwnVaultsSnapshotsBehindPagesOfOthers() {
        doReturn(
                page("payments-2-20261123T165900Z", "payments-2-20261123T170000Z").isTruncated(true)
                        .nextContinuationToken("more")
                        .build(),
                page("payments-20261123T165800Z", "payments-20261123T165900Z").isTruncated(true)
                        .nextContinuationToken("more still")
                        .build(),
                page("payments-eu-20261123T170000Z").build()).when(s3).listObjectsV2(any(ListObjectsV2Request.class));

        assertEquals(List.of("payments-20261123T165900Z", "payments-20261123T165800Z"), bucket().newestIds(2));
    }

    @Test
    void givesUpUploadsOfItsVaultThatAreOldThemselvesAndOfAnOldSnapshot() {
        String old = "payments-20261123T120000Z";
        doReturn(ListMultipartUploadsResponse.builder()
                .uploads(upload("abandoned", old, ABANDONED.minusSeconds(1)),
                        upload("a copy that goes on", old, ABANDONED),
                        upload("of this minute", "payments-20261123T170000Z", ABANDONED.minusSeconds(1)),
                        upload("another vault's", "payments-2-20261123T120000Z", ABANDONED.minusSeconds(1)))
                .build()).when(s3).listMultipartUploads(any(ListMultipartUploadsRequest.class));

        assertEquals(1, bucket().sweep(ABANDONED));
        assertEquals(List.of("abandoned"), givenUp);
    }

    private S3Bucket bucket() {
        return new S3Bucket(() -> s3, BUCKET, new VaultId("payments"), Clock.fixed(NOW, ZoneOffset.UTC));
    }

    private static ListObjectsV2Response.Builder page(String... ids) {
        return ListObjectsV2Response.builder()
                .contents(Stream.of(ids).map(id -> S3Object.builder().key(Manifest.key(id)).build()).toList());
    }

    private static MultipartUpload upload(String uploadId, String id, Instant initiated) {
        return MultipartUpload.builder()
                .uploadId(uploadId)
                .key(Manifest.archiveKey(id, "nonce"))
                .initiated(initiated)
                .build();
    }
}
