package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Config.Snapshots;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.iam.CopyGrants;
import io.vaultdr.runtime.RetentionSettings.Archive;

import software.amazon.awscdk.Duration;
import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.kms.Key;
import software.amazon.awscdk.services.s3.Bucket;
import software.amazon.awscdk.services.s3.BucketEncryption;
import software.amazon.awscdk.services.s3.CfnBucket;
import software.amazon.awscdk.services.s3.LifecycleRule;
import software.amazon.awscdk.services.s3.StorageClass;
import software.amazon.awscdk.services.s3.Transition;
import software.constructs.Construct;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The snapshots' bucket of one region with its key. Both outlive the stack. No lifecycle rule deletes a snapshot: only
 * Retention does, since it knows which ones are proven.
 */
public final class SnapshotBucket extends Construct {
    /** {@code grants} let roles of another account in. */
    public SnapshotBucket(Construct scope, String id, Names names, String region, Snapshots snapshots,
            Optional<CopyGrants> grants) {
        super(scope, id);
        Key key = Key.Builder.create(this, "Key")
                .description("Encrypts the snapshots of " + names.vault() + " in " + region)
                .enableKeyRotation(true)
                .removalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE)
                .build();
        // Roles may use the key by its alias only: without it nobody could read the snapshots.
        key.addAlias(names.snapshotKeyAlias()).applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
        List<LifecycleRule> rules = new ArrayList<>();
        rules.add(
                LifecycleRule.builder().id("unfinished").abortIncompleteMultipartUploadAfter(Duration.days(1)).build());
        snapshots.keep().archive().map(SnapshotBucket::colder).ifPresent(rules::add);
        Bucket.Builder builder = Buckets.builder(this, "Bucket", names.snapshots(region))
                .encryption(BucketEncryption.KMS)
                .encryptionKey(key)
                .bucketKeyEnabled(true)
                .lifecycleRules(rules);
        snapshots.lock()
                .ifPresent(lock -> builder.objectLockEnabled(true).objectLockDefaultRetention(Buckets.retention(lock)));
        Bucket bucket = Buckets.build(builder);
        // Bucket's own property for it would add a function that sets it.
        if (bucket.getNode().getDefaultChild() instanceof CfnBucket plain) {
            plain.addPropertyOverride("NotificationConfiguration.EventBridgeConfiguration.EventBridgeEnabled", true);
        }
        grants.ifPresent(it -> {
            it.ofBucket().forEach(bucket::addToResourcePolicy);
            it.ofKey().forEach(key::addToResourcePolicy);
        });
    }

    /** Moves what Retention has tagged to the colder class, at once: Retention has waited already. */
    private static LifecycleRule colder(Archive archive) {
        return LifecycleRule.builder()
                .id("archive")
                .tagFilters(Map.of("vault-dr-class", "archive"))
                .transitions(List.of(Transition.builder().storageClass(switch (archive.storageClass()) {
                    case "GLACIER_IR" -> StorageClass.GLACIER_INSTANT_RETRIEVAL;
                    case "GLACIER" -> StorageClass.GLACIER;
                    case "DEEP_ARCHIVE" -> StorageClass.DEEP_ARCHIVE;
                    default -> throw new IllegalArgumentException(archive + ": expected a Glacier storage class");
                }).transitionAfter(Duration.days(0)).build()))
                .build();
    }
}
