package io.vaultdr.infra.stack;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.function.ProbeFunction;
import io.vaultdr.infra.function.SettingsLayer;
import io.vaultdr.infra.function.StackFunctions;

import java.util.Map;
import java.util.TreeMap;

/** A region that probes every vault: one function with the settings of each. */
public final class VantageStack extends VaultDrStack {
    public VantageStack(Synthesis synthesis, String region) {
        super(synthesis, synthesis.config().prefix() + "-vantage-" + region, synthesis.config().account().orElseThrow(),
                region, "Probes of every vault from " + region);
        Config config = synthesis.config();
        PagingTopic pages = PagingTopic.create(this, config.prefix() + "-vantage-pages",
                config.probedVaults().stream().flatMap(vault -> vault.pages().stream()).distinct().toList());
        Map<String, String> settings = new TreeMap<>();
        for (Vault vault : config.probedVaults()) {
            SettingsLayer.files(vault, pages.arn())
                    .forEach((file, content) -> settings.put(vault.id() + "/" + file, content));
        }
        new StackFunctions(this, pages, config.prefix() + "-vantage-undelivered", settings).deploy(this,
                new ProbeFunction(config, region));
    }
}
