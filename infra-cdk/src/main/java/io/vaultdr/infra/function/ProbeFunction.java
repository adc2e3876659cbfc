package io.vaultdr.infra.function;

import io.vaultdr.aws.DynamoDbEvidence;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Probes every vault from one region, and writes what it sees to the vault's DR region. All vaults share the function
 * and its role. IAM allows 10,240 characters of policies for a role, so they name ledgers and buckets by patterns.
 */
public final class ProbeFunction extends FunctionSpec {
    private static final String VAULTS = "One role serves all vaults, and its policy can't name each";

    public ProbeFunction(Config config, String region) {
        super(config, region, "probe", "Probes every vault in each slot");
        List<Vault> vaults = config.probedVaults();
        // It runs until the next run has claimed a slot.
        timeout(Duration.ofMinutes(2));
        network(Objects.requireNonNull(config.vantages().get(region)),
                vaults.stream().flatMap(vault -> Stream.of(vault.home(), vault.drCluster())).toArray(Cluster[]::new));
        every(Duration.ofMinutes(1), Duration.ofMinutes(1));
        concurrency(2);
        List<String> ledgers = vaults.stream()
                .map(vault -> ledger(vault.names(), vault.drCluster().region()))
                .distinct()
                .toList();
        for (String dr : vaults.stream().map(vault -> vault.drCluster().region()).distinct().toList()) {
            may(dr, Permissions.putMetrics("VaultDr"), allow(ledgers, VAULTS, "dynamodb:GetItem", "dynamodb:Query"),
                    // It may add evidence of its own region, and can't change which side serves.
                    allow(ledgers, VAULTS, "dynamodb:PutItem").when("ForAllValues:StringEquals", "dynamodb:LeadingKeys",
                            DynamoDbEvidence.partitions(region)));
        }
        List<Names> beside = vaults.stream()
                .filter(vault -> vault.drCluster().region().equals(region))
                .map(Vault::names)
                .toList();
        if (!beside.isEmpty()) {
            readiness(beside);
        }
    }

    /** In the DR region it also checks whether the DR clusters are ready. */
    private void readiness(List<Names> vaults) {
        may(Permissions.unscoped("autoscaling:DescribeAutoScalingGroups"));
        List<String> buckets = vaults.stream().map(this::bucket).distinct().toList();
        List<String> keys = vaults.stream()
                .map(its -> its.existingKey(region)
                        .orElseGet(() -> "arn:aws:kms:" + region + ":" + its.owner(region) + ":key/*"))
                .distinct()
                .toList();
        may(allow(buckets, VAULTS, "s3:ListBucket"),
                // Manifests and proofs, but no archives.
                allow(buckets.stream().map(bucket -> bucket + "/*.json").toList(), VAULTS, "s3:GetObject"),
                allow(keys, "The condition names the buckets", "kms:Decrypt").viaS3(region)
                        .when("StringLike", Permissions.BUCKET_OF_KEY,
                                buckets.stream().map(bucket -> bucket + "*").toList()),
                allow(Stream.of("snapshot", "verify", "grow")
                        .map(login -> names.arn("secretsmanager", region, "secret:*/" + login + "-??????"))
                        .toList(), "Vaults name their logins as they like; no value is read",
                        "secretsmanager:DescribeSecret"));
    }

    private static String ledger(Names its, String dr) {
        return its.arn("dynamodb", dr, "table/" + ofAll(its, its.table()));
    }

    private String bucket(Names its) {
        String name = its.snapshots(region);
        return "arn:aws:s3:::" + (its.existingKey(region).isPresent() ? name : ofAll(its, name));
    }

    /** The pattern that matches the same resource of every vault. */
    private static String ofAll(Names its, String name) {
        return name.replace("-" + its.vault() + "-", "-*-");
    }

    private static Permission allow(List<String> resources, String reason, String... actions) {
        return new Permission(List.of(actions), resources, Map.of(), Optional.of(reason));
    }
}
