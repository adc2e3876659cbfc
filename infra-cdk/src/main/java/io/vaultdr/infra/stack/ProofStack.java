package io.vaultdr.infra.stack;

import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.construct.Buckets;
import io.vaultdr.infra.construct.IsolatedNetwork;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.infra.function.StackFunctions;

import software.amazon.awscdk.Duration;
import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.kms.Alias;
import software.amazon.awscdk.services.kms.IKey;
import software.amazon.awscdk.services.kms.Key;
import software.amazon.awscdk.services.s3.BucketEncryption;
import software.amazon.awscdk.services.s3.LifecycleRule;

import java.util.List;

/**
 * Proves snapshots in the region that a failover restores from: a function restores each one into a real server, in a
 * network without a way out. Bucket, key and topic are in the Backup stack of the same region.
 */
public final class ProofStack extends VaultStack {
    public ProofStack(Synthesis synthesis, Vault vault) {
        super(synthesis, vault, "proof", vault.proofRegion(), "Proofs of " + vault.id() + "'s snapshots, in isolation");
        StackFunctions functions = new StackFunctions(this, importPages(), "proof");
        List<FunctionSpec> provers = Functions.ofProof(vault);
        Prove prove = vault.proving().orElseThrow();
        if (prove.network().isPresent()) {
            provers.forEach(function -> functions.deploy(this, function));
        } else {
            IsolatedNetwork network = new IsolatedNetwork(this, "Network", names, region, "proof",
                    provers.stream().flatMap(it -> it.permissions().stream()).toList());
            provers.forEach(function -> functions.deploy(this, function, network));
        }
        if (!prove.recover().isEmpty()) {
            recovered();
        }
    }

    /** Makes the bucket of secrets that were brought back out of a snapshot. They are deleted after a day. */
    private void recovered() {
        Buckets.build(Buckets.builder(this, "Recovered", names.recovered(region))
                .encryption(BucketEncryption.KMS)
                .encryptionKey(names.existingKey(region)
                        .<IKey>map(it -> Key.fromKeyArn(this, "SnapshotKey", it))
                        .orElseGet(() -> Alias.fromAliasName(this, "SnapshotKey", names.snapshotKeyAlias())))
                .bucketKeyEnabled(true)
                .versioned(false)
                .removalPolicy(RemovalPolicy.DESTROY)
                .lifecycleRules(List.of(LifecycleRule.builder()
                        .id("a-day")
                        .expiration(Duration.days(1))
                        .abortIncompleteMultipartUploadAfter(Duration.days(1))
                        .build())));
    }
}
