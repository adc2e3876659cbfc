package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;

/** Replaces the secret ids of the vault's logins in every region, and reads which ones the snapshots know. */
final class RotateLoginsFunction extends FunctionSpec {
    RotateLoginsFunction(Vault vault, String region) {
        super(vault, region, "rotate-logins",
                "Renews the secret ids of the logins to " + vault.id() + ", if this side serves");
        Cluster cluster = vault.clusterIn(region).orElseThrow();
        timeout(Duration.ofMinutes(5));
        beside(vault, cluster);
        hourly(37, Duration.ofSeconds(10));
        dryRunDaily();
        mayReplaceLogins(vault);
        // Its own login, and those that another region lacks.
        may(Permissions.logins(names, vault, region, cluster.login(), "secretsmanager:GetSecretValue"));
        vault.bucketRegions().forEach(it -> may(it, Permissions.readSnapshots(names, it)));
        mayReadLedger(vault);
        alarm("LoginsUnrotated", "logins-unrotated",
                "Logins to " + vault.id() + " are old, or differ between regions, and RotateLogins can't correct that.",
                "LoginProblems", "Maximum", 60).periods(3);
    }
}
