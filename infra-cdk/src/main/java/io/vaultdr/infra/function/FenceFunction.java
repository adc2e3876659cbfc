package io.vaultdr.infra.function;

import io.vaultdr.aws.S3FlagBucket;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** A step of a failover: stops the server on home's instances, checks that, and marks home as quarantined. */
final class FenceFunction extends FunctionSpec {
    FenceFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "fence", "Cuts clients off the side that no longer serves");
        Cluster home = vault.home();
        timeout(Duration.ofMinutes(2));
        // From the DR region it asks home's nodes whether they still serve.
        network(vault.drCluster().network(), home);
        may(Permissions.changeLedger(names, region));
        may(home.region(), Permissions.run(names, home.region(), home.instanceTag(), "stop"));
        home.autoScalingGroup()
                .ifPresent(group -> may(home.region(),
                        Permissions.group(names, home.region(), group, "autoscaling:SuspendProcesses")));
        VaultSettingsMaker.flagBuckets(vault)
                .forEach(flag -> may(flag.region(),
                        Permission.on("arn:aws:s3:::" + flag.bucket() + "/" + S3FlagBucket.MARK_KEY, "s3:PutObject")));
    }
}
