package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.FunctionSizes;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.ProofSettings;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Proves snapshots: restores each into a real server inside the function, logs in to it and reads it back. A network
 * without a way out keeps the copy from revoking the original's leases.
 */
class ProveSnapshotFunction extends FunctionSpec {
    ProveSnapshotFunction(Vault vault) {
        this(vault, "prove-snapshot", "Restores snapshots and reads them back", "prove",
                "arn:aws:s3:::" + VaultSettingsMaker.proof(vault).bucket().name() + "/proofs/*");
        Map<String, Object> bucket = Map.of("name", List.of(VaultSettingsMaker.proof(vault).bucket().name()));
        on("Event", "a snapshot is committed", "aws.s3", List.of("Object Created"),
                Map.of("bucket", bucket, "object", Map.of("key", List.of(Map.of("prefix", "manifests/")))));
        // Thawing takes hours, so the function doesn't wait for it.
        on("Thawed", "an archive is back from a Glacier class", "aws.s3", List.of("Object Restore Completed"),
                Map.of("bucket", bucket, "object", Map.of("key", List.of(Map.of("prefix", "archives/")))));
        // An event may be lost, or its run die: so the newest snapshot without a proof is looked for.
        every(VaultSettingsMaker.SWEEP, Duration.ofSeconds(1));
        runs(vault.snapshots().every(), Duration.ofMinutes(1));
        concurrency(1);
        alarm("Refuted", "proof-refuted",
                "A snapshot of " + vault.id() + " can't be restored, or doesn't hold what it should.", "ProofRefuted",
                "Sum", 5);
        // The first failure is tried again by itself.
        alarm("Undecided", "proof-undecided",
                "Snapshots of " + vault.id() + " can't be proven, for a reason that isn't in the snapshot.",
                "ProofUndecided", "Sum", 60).atLeast(2);
        if (vault.breakGlass().login()) {
            alarm("NoWayIn", "no-way-in", "Nobody could log in to a restored " + vault.id() + " as an administrator.",
                    "NoWayIn", "Sum", 5);
        }
        alarm("Large", "proof-large",
                "A proof of " + vault.id()
                        + " took 70 % of its function's memory: the snapshots may soon be too large to be proven.",
                "ProofMemoryUse", "Maximum", 60).atLeast(70);
    }

    /**
     * A function that restores snapshots into a server of its own.
     *
     * @param login the login that it has to the restored copy
     * @param writes the objects that it writes
     */
    protected ProveSnapshotFunction(Vault vault, String purpose, String description, String login, String writes) {
        super(vault, vault.proofRegion(), purpose, description);
        ProofSettings settings = VaultSettingsMaker.proof(vault);
        long largest = settings.largestSnapshotBytes();
        size(FunctionSizes.proofMemory(largest), FunctionSizes.proofScratch(largest, settings.plugins().size()));
        timeout(Duration.ofMinutes(15));
        // Java gets 256 MiB; the rest is the server's.
        nativeCryptography("-Xmx256m");
        isolated(vault.proving().flatMap(Prove::network));
        dryRunDaily();
        String snapshots = "arn:aws:s3:::" + settings.bucket().name();
        may(Permission.on(snapshots, "s3:ListBucket"), Permissions.objects(snapshots + "/*", "s3:GetObject"),
                Permissions.objects(writes, "s3:PutObject"));
        settings.programs().forEach(it -> {
            String bucket = "arn:aws:s3:::" + it.bucket();
            // Without the right to list, a missing file is answered like a forbidden one.
            may(Permission.on(bucket, "s3:ListBucket"), Permission.on(bucket + "/" + it.key(), "s3:GetObject"));
        });
        may(Permissions.snapshotKey(names, region, "kms:Decrypt", "kms:GenerateDataKey"));
        boolean kms = settings.seal().keyId().isEmpty();
        if (kms) {
            may(Permission.on(settings.seal().key(), "kms:DescribeKey", "kms:Encrypt", "kms:Decrypt"));
        }
        may(Permissions.readSecret(names, region, settings.login() + "/" + login));
        settings.licence().ifPresent(it -> may(Permissions.readSecret(names, region, it)));
        if (!kms) {
            may(Permissions.readSecret(names, region, settings.seal().key()));
        }
    }
}
