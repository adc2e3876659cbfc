package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/**
 * Deletes versions of snapshots that no rule keeps, and tags those that go to a colder storage class. It works in its
 * own account only, and can't bypass a lock.
 */
final class RetentionFunction extends FunctionSpec {
    RetentionFunction(Vault vault, String region) {
        super(vault, region, "retention", "Deletes what no rule keeps of " + vault.id() + "'s snapshots"
                + (vault.copyAccount().isPresent() ? " in this account" : ", if this side serves"));
        size(1_024, 512);
        timeout(Duration.ofMinutes(15));
        hourly(23, Duration.ofSeconds(10));
        // An hourly run only waits where something doesn't answer, or where the other side serves.
        dryRunDaily();
        for (String bucketRegion : vault.bucketRegions().stream().filter(names::owns).toList()) {
            String bucket = "arn:aws:s3:::" + names.snapshots(bucketRegion);
            may(bucketRegion,
                    Permission.on(bucket, "s3:ListBucket", "s3:ListBucketVersions",
                            "s3:GetBucketObjectLockConfiguration"),
                    Permissions.objects(bucket + "/*", "s3:GetObject", "s3:GetObjectVersion",
                            // S3 shows a lock only to those who may read it.
                            "s3:GetObjectRetention", "s3:GetObjectLegalHold", "s3:PutObjectTagging", "s3:DeleteObject",
                            "s3:DeleteObjectVersion"),
                    Permissions.objects(bucket + "/retention/*", "s3:PutObject"),
                    Permissions.snapshotKey(names, bucketRegion, "kms:Decrypt", "kms:GenerateDataKey"));
        }
        mayReadLedger(vault);
        alarm("Frozen", "retention-frozen",
                "Snapshots of " + vault.id()
                        + " have shrunk suspiciously: nothing is deleted until a person has looked.",
                "RetentionFrozen", "Maximum", 60).stays();
    }
}
