package io.vaultdr.infra.iam;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;

import software.amazon.awscdk.services.iam.AccountPrincipal;
import software.amazon.awscdk.services.iam.PolicyStatement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Resource policies that let roles of home's account use the bucket and key of a copy in another account: add archives
 * and manifests, read manifests and proofs, and read archives for a promotion or a drill. No role can overwrite or
 * delete anything, write a proof, or change bucket, lock or key.
 *
 * <p>
 * A condition names the roles. As principals they would have to exist when the policy is written, but each account has
 * to deploy without the other.
 *
 * @param home home's account
 * @param bucket the bucket's ARN
 * @param writers the ARNs of roles that store snapshots
 * @param lookers the ARNs of roles that only read manifests and proofs
 * @param restorers the ARNs of roles that read archives
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes-enforce.html">Conditional
 * writes by policy</a>
 */
public record CopyGrants(String home, String bucket, String region, List<String> writers, List<String> lookers,
        List<String> restorers) {

    /** The grants for a vault; it may be the view of the copy's account. */
    public static CopyGrants of(Config config, Vault any) {
        Vault vault = config.vault(any.id().value()).orElseThrow();
        Names names = vault.names();
        String home = vault.home().region();
        List<String> writers = new ArrayList<>(List.of(names.roleArn(home, "take-snapshot")));
        List<String> lookers = new ArrayList<>(
                List.of(names.roleArn(home, "freshness-check"), names.roleArn(home, "rotate-logins")));
        List<String> restorers = new ArrayList<>();
        if (vault.proving().isPresent()) {
            lookers.add(names.roleArn(vault.drillRegion(), "drill"));
        }
        if (vault.probed()) {
            String dr = vault.drCluster().region();
            writers.add(names.roleArn(dr, "take-snapshot"));
            lookers.add(names.roleArn(dr, "rotate-logins"));
            restorers.add(names.roleArn(dr, "promote"));
            if (vault.bootsDrills()) {
                restorers.add(names.roleArn(dr, "drill-cluster"));
            }
            if (vault.vantages().contains(dr)) {
                lookers.add(names.iamRole(names.prefix() + "-probe-" + dr));
            }
        }
        String region = vault.proofRegion();
        return new CopyGrants(names.account(), "arn:aws:s3:::" + names.snapshots(region), region, List.copyOf(writers),
                List.copyOf(lookers), List.copyOf(restorers));
    }

    public List<PolicyStatement> ofBucket() {
        List<String> commits = List.of(bucket + "/manifests/*", bucket + "/proofs/*");
        List<String> archives = List.of(bucket + "/archives/*");
        List<PolicyStatement> all = new ArrayList<>();
        all.add(statement("List", everybody(), List.of("s3:ListBucket"), List.of(bucket)));
        all.add(statement("Look", everybody(), List.of("s3:GetObject"), commits));
        if (!restorers.isEmpty()) {
            all.add(statement("Restore", restorers, List.of("s3:GetObject"), archives));
        }
        all.add(statement("Sweep", writers, List.of("s3:ListBucketMultipartUploads"), List.of(bucket)));
        all.add(statement("GiveUp", writers, List.of("s3:AbortMultipartUpload"), archives));
        // The parts of an upload can't have the condition that no such object exists; its completion has.
        PolicyStatement upload = statement("Upload", writers, List.of("s3:PutObject"), archives);
        upload.addCondition("Bool", Map.of("s3:ObjectCreationOperation", "false"));
        all.add(upload);
        PolicyStatement add = statement("Add", writers, List.of("s3:PutObject"),
                List.of(bucket + "/archives/*", bucket + "/manifests/*"));
        add.addCondition("Null", Map.of("s3:if-none-match", "false"));
        all.add(add);
        return all;
    }

    /** The statements of the key's policy. Listing needs no key. */
    public List<PolicyStatement> ofKey() {
        List<PolicyStatement> all = List.of(statement("Read", everybody(), List.of("kms:Decrypt"), List.of("*")),
                statement("Write", writers, List.of("kms:GenerateDataKey"), List.of("*")));
        all.forEach(it -> it.addCondition("StringEquals", new TreeMap<>(
                Map.of("kms:ViaService", "s3." + region + ".amazonaws.com", Permissions.BUCKET_OF_KEY, bucket))));
        return all;
    }

    private List<String> everybody() {
        return Stream.of(writers, lookers, restorers).flatMap(List::stream).toList();
    }

    private PolicyStatement statement(String sid, List<String> roles, List<String> actions, List<String> resources) {
        return PolicyStatement.Builder.create()
                .sid(sid)
                .principals(List.of(new AccountPrincipal(home)))
                .actions(actions)
                .resources(resources)
                .conditions(Map.of("ArnEquals", Map.of("aws:PrincipalArn", roles)))
                .build();
    }
}
