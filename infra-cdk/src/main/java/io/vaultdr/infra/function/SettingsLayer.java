package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.construct.LocalFiles;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.Settings;

import software.amazon.awscdk.Stack;
import software.amazon.awscdk.services.lambda.Code;
import software.amazon.awscdk.services.lambda.LayerVersion;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Brings functions their {@link Settings} as files in a Lambda layer. The files may be long, are there without a call,
 * and stay with each version of a function that was published with them.
 */
public final class SettingsLayer {
    /** Where functions find the files. */
    static final String DIRECTORY = "/opt/vault-dr";

    private SettingsLayer() {}

    /**
     * The settings of a vault: file name → content.
     *
     * @param topicArn the topic that the functions page by
     * @param more records beside the vault's own settings
     */
    public static Map<String, String> files(Vault vault, String topicArn, Object... more) {
        Map<String, String> files = new TreeMap<>();
        Stream.concat(Stream.of(VaultSettingsMaker.settings(vault, topicArn)), Stream.of(more))
                .forEach(record -> files.put(Settings.file(record.getClass()), Json.text(record)));
        vault.home().ca().ifPresent(pem -> files.put(Settings.authorities(Side.HOME), pem));
        vault.dr().flatMap(Cluster::ca).ifPresent(pem -> files.put(Settings.authorities(Side.DR), pem));
        return files;
    }

    /**
     * Makes the layer. A new version replaces the old one, which works on for the functions that have it.
     *
     * @see <a href="https://docs.aws.amazon.com/lambda/latest/api/API_DeleteLayerVersion.html">DeleteLayerVersion</a>
     */
    static LayerVersion create(Stack stack, Map<String, String> files) {
        Map<String, String> content = new TreeMap<>();
        files.forEach((name, text) -> content.put("vault-dr/" + name, text));
        return LocalFiles.asDirectory(content,
                directory -> LayerVersion.Builder.create(stack, "Settings")
                        .layerVersionName(stack.getStackName())
                        .description("Settings of the functions of " + stack.getStackName())
                        .code(Code.fromAsset(directory))
                        .build());
    }
}
