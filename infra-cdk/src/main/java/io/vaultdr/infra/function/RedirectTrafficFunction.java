package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.VaultSettings.Flag;
import io.vaultdr.runtime.VaultSettings.Traffic;

import java.time.Duration;
import java.util.List;

/** A step of a failover: raises the traffic flags, then changes the weights of the clients' record. */
final class RedirectTrafficFunction extends FunctionSpec {
    RedirectTrafficFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "redirect-traffic", "Turns clients to the DR cluster");
        timeout(Duration.ofMinutes(10));
        may(Permissions.changeLedger(names, region), Permissions.page(names, region));
        VaultSettingsMaker.settings(vault, "").traffic().ifPresent(this::redirect);
    }

    private void redirect(Traffic traffic) {
        traffic.flags().forEach(this::raise);
        String zone = "arn:aws:route53:::hostedzone/" + traffic.hostedZoneId();
        may(Permission.on(zone, "route53:ListResourceRecordSets"), Permission
                .on(zone, "route53:ChangeResourceRecordSets")
                .when("ForAllValues:StringEquals", "route53:ChangeResourceRecordSetsNormalizedRecordNames",
                        List.of(traffic.recordName()))
                .when("ForAllValues:StringEquals", "route53:ChangeResourceRecordSetsRecordTypes", List.of("CNAME"))
                .when("ForAllValues:StringEquals", "route53:ChangeResourceRecordSetsActions", List.of("UPSERT")),
                Permission.onPattern("arn:aws:route53:::change/*", "A change gets its id when it is made",
                        "route53:GetChange"));
    }

    private void raise(Flag flag) {
        switch (flag) {
            case Flag.InBucket(String _, String name, String key) -> {
                String bucket = "arn:aws:s3:::" + name;
                // Without the right to list, a missing object is answered like a forbidden one.
                may(Permission.on(bucket, "s3:ListBucket"),
                        Permission.on(bucket + "/" + key, "s3:GetObject", "s3:PutObject"));
            }
            case Flag.InMetric(String where, String namespace, String _, String alarm) ->
                may(Permissions.putMetrics(namespace).when("StringEquals", "aws:RequestedRegion", where),
                        Permission.on(names.arn("cloudwatch", where, "alarm:" + alarm), "cloudwatch:DescribeAlarms"));
        }
    }
}
