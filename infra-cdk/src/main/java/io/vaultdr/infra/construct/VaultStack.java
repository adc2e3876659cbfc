package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;

/** A stack of one vault, in the account of that vault. Its name is {@code <prefix>-<vault>-<purpose>}. */
public class VaultStack extends VaultDrStack {
    public final Vault vault;
    public final Names names;
    public final String region;

    public VaultStack(Synthesis synthesis, Vault vault, String purpose, String region, String description) {
        super(synthesis, vault.names().of(purpose), vault.names().account(), region, description);
        this.vault = vault;
        this.names = vault.names();
        this.region = region;
    }

    /** Refers to the topic that the Backup stack of this region makes. Call it once. */
    public final PagingTopic importPages() {
        return PagingTopic.named(this, names.pagesArn(region));
    }
}
