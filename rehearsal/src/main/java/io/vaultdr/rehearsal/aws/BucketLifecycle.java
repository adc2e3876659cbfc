package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Trees.text;

import com.fasterxml.jackson.databind.JsonNode;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the lifecycle rules of a bucket that move tagged objects at once. Rules about an object's age do nothing. */
final class BucketLifecycle {
    private BucketLifecycle() {}

    /** Applies the template's rules; returns the keys of the objects that were moved to another storage class. */
    static List<String> move(S3Client s3, String bucket, JsonNode rules) {
        List<String> moved = new ArrayList<>();
        for (JsonNode rule : rules) {
            for (JsonNode transition : rule.path("Transitions")) {
                if (rule.path("Status").asText().equals("Enabled") && !rule.path("TagFilters").isEmpty()
                        && transition.path("TransitionInDays").asInt(-1) == 0) {
                    s3.listObjectsV2Paginator(it -> it.bucket(bucket))
                            .contents()
                            .stream()
                            .map(S3Object::key)
                            .filter(key -> tagged(s3, bucket, key, rule.path("TagFilters")))
                            .filter(key -> move(s3, bucket, key, transition.path("StorageClass").asText()))
                            .forEach(moved::add);
                }
            }
        }
        return moved;
    }

    private static boolean tagged(S3Client s3, String bucket, String key, JsonNode filters) {
        List<Tag> tags = s3.getObjectTagging(it -> it.bucket(bucket).key(key)).tagSet();
        return filters.valueStream()
                .map(it -> Tag.builder().key(text(it, "Key")).value(text(it, "Value")).build())
                .allMatch(tags::contains);
    }

    /** S3 changes the class in place. moto does so by a copy, and the old version is deleted here. */
    private static boolean move(S3Client s3, String bucket, String key, String storageClass) {
        HeadObjectResponse before = s3.headObject(it -> it.bucket(bucket).key(key));
        if (storageClass.equals(before.storageClassAsString())) {
            return false;
        }
        s3.copyObject(it -> it.sourceBucket(bucket)
                .sourceKey(key)
                .destinationBucket(bucket)
                .destinationKey(key)
                .storageClass(storageClass));
        Optional.ofNullable(before.versionId())
                .ifPresent(version -> s3.deleteObject(it -> it.bucket(bucket).key(key).versionId(version)));
        return true;
    }
}
