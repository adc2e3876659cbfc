package io.vaultdr.cli;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Artifact;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Edition;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;

@Command(
    name = "upload",
    header = "Uploads the server that proves snapshots, or a plugin.",
    description = {
            "You need this before the stage proven. FILE is the release for Linux on arm64 as you download it (zip or"
                    + " tar.gz), or the program in it. The command checks it, uploads it to the vault's bucket, and"
                    + " prints the lines for the configuration. Deploy the stage backup first, which makes the bucket.",
            "",
            "vault-dr upload payments bao_2.7.2_Linux_arm64.tar.gz",
            "vault-dr upload payments --plugin openbao-plugin-auth-ldap ldap_linux_arm64.tar.gz"})
final class UploadCommand extends BucketCommand {
    private static final String OPENBAO = "github.com/openbao/openbao";
    private static final String VAULT_SOURCE = "github.com/hashicorp/vault";

    @Parameters(index = "0", paramLabel = "VAULT", description = VAULT)
    private String vault = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The release, or the program in it.")
    private Path file = Path.of("");

    @Option(
        names = "--plugin",
        paramLabel = "NAME",
        description = "FILE is a plugin with this file name: its command in the cluster's plugin catalog. The seal's plugin"
                + " doesn't need this option.")
    private String plugin = "";

    @Override
    public Integer call() throws IOException, NoSuchAlgorithmException {
        Vault found = find(vault);
        if (!Files.isRegularFile(file)) {
            throw new UsageError(file + ": no such file, expected a release of OpenBao or Vault for Linux on arm64");
        }
        Path unpacked = Files.createTempFile("vault-dr", ".program");
        try {
            GoBinary program = GoBinary.unpack(file, unpacked)
                    .orElseThrow(() -> new UsageError(file + " holds no program for Linux, expected a release as you"
                            + " download it (zip or tar.gz), or the program in it"));
            String setting = setting(program, found.edition());
            print(program, setting, upload(AwsAccount.of(found), program, unpacked), found.made());
        } finally {
            Files.delete(unpacked);
        }
        return ExitCode.OK;
    }

    /** The configuration's key for such a program. */
    private String setting(GoBinary program, Edition edition) {
        if (program.machine() != GoBinary.ARM64) {
            throw new UsageError(
                    file + " is for another processor, expected arm64; such a release has linux_arm64 in its name");
        }
        boolean openbao = program.source().matches(OPENBAO + "(/v\\d+)?");
        if (openbao || program.source().equals(VAULT_SOURCE)) {
            if (openbao != (edition == Edition.OPENBAO)) {
                throw new UsageError(file + " is " + (openbao ? Edition.OPENBAO : Edition.VAULT) + ", but " + vault
                        + " runs " + edition + " (edition in the configuration)");
            }
            return "server";
        }
        if (!plugin.isEmpty()) {
            return "plugins";
        }
        if (!program.source().matches("github.com/openbao/.+/kms/.+")) {
            throw new UsageError(file + " was built from '" + program.source()
                    + "', expected the server of OpenBao or Vault, or the plugin of its seal. For any other plugin use"
                    + " --plugin NAME; 'bao plugin info' (or vault) prints NAME as 'command'");
        }
        return "sealPlugin";
    }

    /** Uploads the program, and returns its key in the bucket. */
    private String upload(Vault home, GoBinary program, Path unpacked) {
        Vault there = home.there();
        Names names = there.names();
        String region = there.proofRegion();
        VaultSettings.Bucket bucket = new VaultSettings.Bucket(region,
                there.prove().map(Config.Prove::server).flatMap(Artifact::bucket).orElse(names.servers(region)),
                names.account());
        String name = program.source().replaceAll("^github.com/\\w+/|/v\\d+$|/cmd$", "").replace('/', '-');
        String key = "servers/" + name + "-"
                + program.version().orElse(program.sha256().substring(0, 12)).replace('+', '-') + "-linux-arm64";
        String place = "s3://" + bucket.name() + "/" + key;
        String checksum = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(program.sha256()));
        try {
            clients(bucket, VaultSettingsMaker.settings(home, ""), AwsAccount.clients()).s3(bucket)
                    .putObject(put -> put.bucket(bucket.name()).key(key).checksumSHA256(checksum), unpacked);
        } catch (NoSuchBucketException e) {
            throw new Failure.Terminal("upload to " + place, "there is no such bucket",
                    "The stack " + names.of((there.inCopyAccount() ? "copy-" : "backup-") + region)
                            + " makes it: deploy the vault on the stage backup first.",
                    e);
        } catch (SdkException e) {
            throw new Failure.Terminal("upload to " + place, String.valueOf(e.getMessage()),
                    "Check your permissions on that bucket, and run the command again.", e);
        }
        say(file + " is now " + place + ". Add this to the configuration:");
        return key;
    }

    private void print(GoBinary program, String setting, String key, boolean made) {
        String artifact = "key: " + key + ", sha256: " + program.sha256();
        if (setting.equals("plugins")) {
            artifact = plugin + ": { " + artifact + " }";
        }
        out().printf("%nunder vaults.%s.prove:%n%n  %s: { %s }%n", vault, setting, artifact);
        if (made) {
            boolean server = setting.equals("server");
            out().printf("%nunder vaults.%s.cluster%s:%n%n  %s: { %s%s }%n", vault, server ? "" : ".server", setting,
                    server ? "version: " + program.version().orElse("VERSION") + ", " : "", artifact);
        }
    }
}
