package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Config.Lock;

import software.amazon.awscdk.Duration;
import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.s3.BlockPublicAccess;
import software.amazon.awscdk.services.s3.Bucket;
import software.amazon.awscdk.services.s3.ObjectLockRetention;
import software.amazon.awscdk.services.s3.ObjectOwnership;
import software.constructs.Construct;

/** What all private buckets have in common. */
public final class Buckets {
    private Buckets() {}

    /** A private, versioned bucket that outlives its stack. */
    public static Bucket.Builder builder(Construct scope, String id, String name) {
        return Bucket.Builder.create(scope, id)
                .bucketName(name)
                .blockPublicAccess(BlockPublicAccess.BLOCK_ALL)
                .objectOwnership(ObjectOwnership.BUCKET_OWNER_ENFORCED)
                .enforceSsl(true)
                .minimumTlsVersion(1.2)
                .versioned(true)
                .removalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
    }

    /** Makes the bucket, without an access log. */
    public static Bucket build(Bucket.Builder builder) {
        Bucket bucket = builder.build();
        Suppressions.nag(bucket, "AwsSolutions-S1",
                "Who touched which object is a matter of CloudTrail's data"
                        + " events, which an organisation sets up once; a"
                        + " log bucket per snapshot bucket would be another thing to keep safe");
        return bucket;
    }

    public static ObjectLockRetention retention(Lock lock) {
        Duration days = Duration.days(lock.days());
        return switch (lock.mode()) {
            case GOVERNANCE -> ObjectLockRetention.governance(days);
            case COMPLIANCE -> ObjectLockRetention.compliance(days);
        };
    }
}
