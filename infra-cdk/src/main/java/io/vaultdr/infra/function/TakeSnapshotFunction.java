package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.FunctionSizes;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.vault.Login.Intent;

import java.time.Duration;

/** Reads a snapshot from the cluster in its region and writes it to every bucket, if this side serves. */
final class TakeSnapshotFunction extends FunctionSpec {
    TakeSnapshotFunction(Vault vault, String region) {
        super(vault, region, "take-snapshot", "Takes a snapshot of " + vault.id() + ", if this side serves");
        Cluster cluster = vault.clusterIn(region).orElseThrow();
        // One whole core: hashing keeps up with the network.
        // The whole archive is on disk. Snapshots that outgrow the configuration must still be taken.
        size(1_769, FunctionSizes.scratch(2 * vault.snapshots().largest()));
        timeout(Duration.ofMinutes(15));
        nativeCryptography();
        beside(vault, cluster);
        every(vault.snapshots().every(), Duration.ofSeconds(30));
        // On the side that doesn't serve, a scheduled run ends before it reaches the servers.
        dryRunDaily();
        concurrency(2);
        for (String bucketRegion : vault.bucketRegions()) {
            String bucket = "arn:aws:s3:::" + names.snapshots(bucketRegion);
            may(bucketRegion, Permission.on(bucket, "s3:ListBucket", "s3:ListBucketMultipartUploads"),
                    Permissions.objects(bucket + "/*", "s3:GetObject", "s3:PutObject", "s3:AbortMultipartUpload",
                            "s3:ListMultipartUploadParts"),
                    Permissions.snapshotKey(names, bucketRegion, "kms:Decrypt", "kms:GenerateDataKey"));
        }
        if (cluster.awsLogin().isEmpty()) {
            may(Permissions.readSecret(names, region, cluster.login() + "/snapshot"));
        }
        // The manifest says which version of each login the snapshot knows. No value is read for that.
        for (Intent intent : Intent.of(vault.made())) {
            may(Permissions.secret(names, region, cluster.login() + "/" + intent, "secretsmanager:DescribeSecret"));
        }
        mayReadLedger(vault);
    }
}
