package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.VaultSettings;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.Tier;

/**
 * Restores archives of one bucket from Glacier classes. S3 makes a copy for some days; the object keeps its storage
 * class.
 *
 * <p>
 * S3 sends an event to EventBridge when the copy is ready: source {@code aws.s3}, detail type
 * {@code Object Restore Completed}, {@code detail.object.key} with the prefix {@code archives/}. A rule starts
 * ProveSnapshot then.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/restoring-objects.html">Restoring an archived
 * object</a>
 */
public record S3Archives(AwsClients clients, VaultSettings.Bucket bucket) {
    private static final Set<String> FROZEN = Set.of("GLACIER", "DEEP_ARCHIVE");
    private static final Pattern EXPIRY = Pattern.compile("expiry-date=\"([^\"]+)\"");

    /** How an archive can be read. */
    public sealed interface State {
        record AtOnce(String storageClass) implements State {}

        /** It can be read only after S3 has restored it. */
        record Frozen(String storageClass, long bytes) implements State {}

        record Thawing(String storageClass) implements State {}

        /**
         * It was restored.
         *
         * @param until when S3 deletes the copy
         */
        record Thawed(String storageClass, String until) implements State {}
    }

    public Optional<State> state(String key) {
        return AwsCalls.find("look at " + bucket.uri(key), NoSuchKeyException.class, () -> state(clients.s3(bucket)
                .headObject(r -> r.bucket(bucket.name()).key(key).overrideConfiguration(S3Json.LIMIT))));
    }

    private static State state(HeadObjectResponse head) {
        String storageClass = Optional.ofNullable(head.storageClassAsString()).orElse("STANDARD");
        if (!FROZEN.contains(storageClass)) {
            return new State.AtOnce(storageClass);
        }
        String restore = Optional.ofNullable(head.restore()).orElse("");
        Matcher expiry = EXPIRY.matcher(restore);
        return restore.contains("ongoing-request=\"true\"") ? new State.Thawing(storageClass)
                : expiry.find() ? new State.Thawed(storageClass, expiry.group(1))
                : new State.Frozen(storageClass, head.contentLength());
    }

    /**
     * Asks S3 to restore the archive {@code key}. Returns at once.
     *
     * @param tier {@code Standard}, {@code Bulk} or {@code Expedited}; the last isn't possible from Deep Archive
     * @param days how long the copy stays
     * @throws Failure.Terminal if S3 refuses, for example because it restores it already
     * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/API_RestoreObject.html">RestoreObject</a>
     */
    public void thaw(String key, String tier, int days) {
        AwsCalls.write("bring back " + bucket.uri(key), () -> clients.s3(bucket)
                .restoreObject(r -> r.bucket(bucket.name())
                        .key(key)
                        .restoreRequest(it -> it.days(days).glacierJobParameters(job -> job.tier(Tier.fromValue(tier))))
                        .overrideConfiguration(S3Json.LIMIT)));
    }
}
