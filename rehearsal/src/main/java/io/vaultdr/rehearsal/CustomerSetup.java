package io.vaultdr.rehearsal;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.setup.SetupScript;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.testing.Environment;
import io.vaultdr.testing.ServerProgram;
import io.vaultdr.testing.TestTls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/** What a user prepares before the first deployment. */
public final class CustomerSetup {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private CustomerSetup() {}

    /**
     * Sets home up with the script that {@code vault-dr setup} prints.
     *
     * @param leader the address of the node that leads
     */
    public static void run(RehearsalContext context, Config config, String token, TestTls tls, URI leader)
            throws Exception {
        Path scratch = context.scratch();
        Path script = Files.writeString(scratch.resolve("setup.sh"),
                SetupScript.of(config.vault(VaultConfig.VAULT).orElseThrow()));
        Path output = scratch.resolve("setup.log");
        var shell = Operator.signedIn(new ProcessBuilder("/bin/sh", script.toString()), context.aws().endpoint())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        ServerProgram server = ServerProgram.used();
        Path bin = Files.createDirectories(scratch.resolve("bin"));
        Files.createSymbolicLink(bin.resolve(server.command()), server.file());
        shell.environment()
                .putAll(Map.of("PATH", bin + ":" + Environment.program("aws").getParent() + ":" + System.getenv("PATH"),
                        server.variable("ADDR"), leader.toString(), server.variable("TOKEN"), token,
                        server.variable("CACERT"), tls.ca().toString()));
        Process process = context.processes().start(shell);
        if (!process.waitFor(LIMIT) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IllegalStateException("setup.sh failed; it said: " + Files.readString(output));
        }
    }

    /** Uploads the server's binary for proofs. */
    static void uploadServer(SimulatedAws aws) {
        String bucket = VaultConfig.name("servers-" + VaultConfig.ACCOUNT + "-" + VaultConfig.DR);
        aws.clients()
                .s3(VaultConfig.DR)
                .putObject(it -> it.bucket(bucket).key(VaultConfig.SERVER), ServerProgram.used().file());
    }

    /** The SHA-256 of a file. */
    static String hash(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
