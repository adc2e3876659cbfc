package io.vaultdr.cli;

import io.vaultdr.infra.config.Config.Vault;

import picocli.CommandLine.Option;

import java.nio.file.Path;

/** A command about one vault of the configuration. */
abstract class VaultCommand extends BaseCommand {
    /** Describes the parameter VAULT. */
    static final String VAULT = "The vault's name in the configuration.";

    @Option(names = "--config", paramLabel = "FILE", description = "The configuration. Default: ${DEFAULT-VALUE}")
    private Path config = Path.of("vault-dr.yaml");

    final Path config() {
        return config;
    }

    /**
     * Finds the vault.
     *
     * @param name blank where none was typed: a command with subcommands can't require it
     * @throws UsageError when the configuration has mistakes or no such vault
     */
    final Vault find(String name) {
        if (name.isBlank()) {
            throw new UsageError(
                    "VAULT is missing, expected a vault's name; see vault-dr " + spec().name() + " --help");
        }
        return find(read(config), name);
    }
}
