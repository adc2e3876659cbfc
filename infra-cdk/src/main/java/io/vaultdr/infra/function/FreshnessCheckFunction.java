package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** Reads manifests and reports how old the newest snapshot and the newest proven one are. */
final class FreshnessCheckFunction extends FunctionSpec {
    FreshnessCheckFunction(Vault vault, String region) {
        super(vault, region, "freshness-check", "Reports how old the newest snapshots of " + vault.id() + " are");
        timeout(Duration.ofSeconds(50));
        every(Duration.ofMinutes(1), Duration.ofMillis(500));
        concurrency(1);
        vault.bucketRegions()
                .stream()
                .filter(bucket -> !vault.inCopyAccount() || names.owns(bucket))
                .forEach(bucket -> may(bucket, Permissions.readSnapshots(names, bucket)));
        vault.proving().ifPresent(prove -> proofs(vault, prove));
        mayReadLedger(vault);
        alarm("TooOld", "snapshot-too-old",
                "The newest snapshot of " + vault.id() + " in " + region + " is too old, or its age is unknown.",
                "SnapshotAgeSeconds", "Maximum", 1).above(vault.timings().snapshotMaxAge().toSeconds())
                .periods(5)
                .withoutData(vault.timings().snapshotMaxAge());
        // A first deployment takes a while until the other region's bucket and the ledger are there.
        alarm("Degraded", "snapshot-degraded",
                "Snapshots of " + vault.id() + " don't reach every bucket, or were taken without the ledger.",
                "SnapshotDegraded", "Minimum", 5).periods(12);
    }

    private void proofs(Vault vault, Prove prove) {
        alarm("ProofTooOld", "proof-too-old",
                "The newest proven snapshot of " + vault.id() + " in " + region + " is too old, or its age is unknown.",
                "ProvenAgeSeconds", "Maximum", 1).above(prove.maxAge().toSeconds())
                .periods(5)
                .withoutData(prove.maxAge());
        if (prove.seal().keyId().isEmpty()) {
            may(Permission.on(prove.seal().key(), "kms:DescribeKey"));
            alarm("SealKeyUnusable", "seal-key-unusable",
                    "The key that opens every snapshot of " + vault.id()
                            + " is disabled, is about to be deleted, or can't be checked.",
                    "SealKeyUsable", "Minimum", 1).below(1).periods(5);
        }
    }
}
