package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;

/** Brings single secrets back out of a snapshot. It restores it as the prover does, and stores what was asked for. */
final class RestoreSecretFunction extends ProveSnapshotFunction {
    RestoreSecretFunction(Vault vault) {
        super(vault, "restore-secret", "Brings single secrets back out of a snapshot", "recover",
                "arn:aws:s3:::" + VaultSettingsMaker.proof(vault).recovered().orElseThrow().name() + "/recovered/*");
    }
}
