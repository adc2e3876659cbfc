package io.vaultdr.infra.stack;

import io.vaultdr.infra.check.Warnings;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.ValueFormat;
import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.Buckets;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.ServerDocument;
import io.vaultdr.infra.construct.SnapshotBucket;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.infra.function.StackFunctions;
import io.vaultdr.infra.iam.CopyGrants;

import software.amazon.awscdk.Annotations;
import software.amazon.awscdk.services.s3.BucketEncryption;

import java.util.Optional;

/**
 * A vault's snapshots in one region: the bucket with its key, the topic that pages, and the functions that take, check
 * and delete snapshots. If the copy is in another account, its bucket, key, Retention and check are there too, and
 * home's account keeps only the functions that write to it.
 */
public final class BackupStack extends VaultStack {
    public BackupStack(Synthesis synthesis, Vault vault, String region) {
        super(synthesis, vault, (vault.inCopyAccount() ? "copy-" : "backup-") + region, region,
                "Snapshots of " + vault.id() + " in " + region);
        PagingTopic pages = PagingTopic.create(this, names.pages(), vault.pages());
        if (vault.made()) {
            pages.allowRules(this);
        }
        StackFunctions functions = new StackFunctions(this, pages, "backup");
        Functions.ofBackup(vault, region).forEach(function -> functions.deploy(this, function));
        if (!vault.inCopyAccount()) {
            // Every stage has this stack. What is left of later stages reads here that the vault was stepped down.
            parameter(this, "Stage", names.stage(), ValueFormat.written(vault.stage()));
        }
        if (names.owns(region) && names.existingKey(region).isEmpty()) {
            new SnapshotBucket(this, "Snapshots", names, region, vault.snapshots(),
                    vault.inCopyAccount() ? Optional.of(CopyGrants.of(synthesis.config(), vault)) : Optional.empty());
        }
        if (names.owns(region) && region.equals(vault.proofRegion())) {
            // It is there from the first stage on, so that a server can be uploaded before proofs begin. Public
            // programs, which are checked by their hash, need no key.
            Buckets.build(
                    Buckets.builder(this, "Servers", names.servers(region)).encryption(BucketEncryption.S3_MANAGED));
        }
        pages.alarm(this, "DryRunFailed",
                AlarmRule.of(names, "dry-run-failed",
                        "The daily dry run of a function of " + vault.id() + " failed: its log says where.",
                        () -> Metrics.ofVault(names, "DryRunFailed", "Sum", 5)));
        Warnings.of(vault).forEach(it -> Annotations.of(this).addWarningV2("vault-dr", it));
        if (vault.probed() && region.equals(vault.home().region())) {
            ServerDocument.stop(this, names.of("stop"), vault.service().unit());
        }
    }
}
