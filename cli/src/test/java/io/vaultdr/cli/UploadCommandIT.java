package io.vaultdr.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.testing.Environment;
import io.vaultdr.testing.Moto;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Against moto, by the operator's credentials, with files packed as releases are. */
class UploadCommandIT {
    private static final String BUCKET = "vault-dr-payments-servers-123456789012-eu-central-1";
    private static final String OPENBAO = "path\tgithub.com/openbao/openbao/v2\nmod\tgithub.com/openbao/openbao/v2\tv2.7.2\t\n";
    private static final String PLUGIN = "path\tgithub.com/openbao/openbao-plugins/kms/aws/cmd\nmod\tgithub.com/openbao/openbao-plugins\tv0.0.0-20260714182500-0123456789ab\t\n";
    private static final String VAULT = "path\tgithub.com/hashicorp/vault\nmod\tgithub.com/hashicorp/vault\t(devel)\t\n";

    private final Moto moto = Moto.start();
    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void signIn() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
    }

    @AfterEach
    void stop() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        moto.close();
    }

    @Test
    void putsTheProgramOfAReleaseIntoTheBucketAndPrintsItsLines() throws IOException {
        makeBucket(BUCKET);
        byte[] server = program(OPENBAO, 183);
        Run run = upload("backup", tarGz("bao_2.7.2_Linux_arm64.tar.gz", "bao", server));

        String key = "servers/openbao-2.7.2-linux-arm64";
        byte[] stored = moto.clients()
                .s3("eu-central-1")
                .getObjectAsBytes(r -> r.bucket(BUCKET).key(key))
                .asByteArray();
        assertAll(() -> assertEquals(ExitCode.OK, run.exit(), run::err), () -> assertArrayEquals(server, stored),
                () -> assertTrue(run.out().contains("  server: { key: " + key + ", sha256: "), run.out()));
    }

    @Test
    void tellsAPluginFromAServerAndTakesItsVersionFromTheFilesName() throws IOException {
        makeBucket(BUCKET);
        Run run = upload("backup",
                zip("openbao-plugin-kms-aws-0.1.1_linux_arm64_v8.zip", "openbao-plugin-kms-aws", program(PLUGIN, 183)));

        assertTrue(
                run.out().contains("  sealPlugin: { key: servers/openbao-plugins-kms-aws-0.1.1-linux-arm64, sha256: "),
                run::toString);
    }

    @Test
    void takesAnyOtherPluginUnderItsFilesName() throws IOException {
        makeBucket("vault-dr-payments-servers-111122223333-eu-central-1");
        Path own = Files.write(folder.resolve("hello"), program("path\tgithub.com/me/hello\nmod\tx\tv1.0.0\t\n", 183));
        Run run = upload("cluster", own, "--plugin", "auth-hello");

        String line = "  plugins: { auth-hello: { key: servers/hello-1.0.0-linux-arm64, sha256: ";
        assertTrue(run.out().contains("under vaults.payments.prove:\n\n" + line), run::toString);
        assertTrue(run.out().contains("under vaults.payments.cluster.server:\n\n" + line), run::toString);
    }

    @Test
    void refusesWhatFunctionsCantRun() throws IOException {
        assertRefused("another processor, expected arm64", upload("backup", Environment.bao()));
        assertRefused("is Vault, but payments runs OpenBao",
                upload("backup", Files.write(folder.resolve("vault"), program(VAULT, 183))));
        assertRefused("expected the server of OpenBao or Vault", upload("backup",
                Files.write(folder.resolve("hello"), program("path\tgithub.com/me/hello\nmod\tx\tv1.0.0\t\n", 183))));
        assertRefused("holds no program for Linux", upload("backup", Files.writeString(folder.resolve("x"), "text")));
        assertRefused("no such file", upload("backup", folder.resolve("nowhere")));
    }

    @Test
    void saysWhichStackMakesTheBucket() throws IOException {
        Run run = upload("backup", Files.write(folder.resolve("bao"), program(OPENBAO, 183)));

        assertAll(() -> assertEquals(ExitCode.FAILED, run.exit()),
                () -> assertTrue(run.err().contains("vault-dr-payments-backup-eu-central-1 makes it"), run.err()));
    }

    private static void assertRefused(String message, Run run) {
        assertAll(message, () -> assertEquals(ExitCode.USAGE, run.exit()),
                () -> assertTrue(run.err().contains(message), run.err()));
    }

    private static Run upload(String example, Path file, String... more) {
        return Run.of(Stream.concat(
                Stream.of("upload", "payments", file.toString(), "--config",
                        System.getProperty("vaultdr.root") + "/infra-cdk/examples/" + example + ".yaml"),
                Stream.of(more)).toArray(String[]::new));
    }

    private void makeBucket(String name) {
        moto.clients()
                .s3("eu-central-1")
                .createBucket(r -> r.bucket(name).createBucketConfiguration(c -> c.locationConstraint("eu-central-1")));
    }

    /**
     * ELF's header as far as it is read, and what Go writes of a build, over the edge of a piece that is read at once.
     */
    private static byte[] program(String built, int machine) {
        byte[] program = new byte[(1 << 20) + 5_000];
        System.arraycopy(new byte[] {0x7f, 'E', 'L', 'F', 2, 1, 1}, 0, program, 0, 7);
        program[18] = (byte) machine;
        byte[] text = built.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(text, 0, program, (1 << 20) - 20, text.length);
        return program;
    }

    private Path zip(String name, String member, byte[] program) throws IOException {
        Path file = folder.resolve(name);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            zip.putNextEntry(new ZipEntry("LICENSE.txt"));
            zip.write("text".getBytes(StandardCharsets.US_ASCII));
            zip.putNextEntry(new ZipEntry(member));
            zip.write(program);
        }
        return file;
    }

    private Path tarGz(String name, String member, byte[] program) throws IOException {
        Path file = folder.resolve(name);
        try (OutputStream gzip = new GZIPOutputStream(Files.newOutputStream(file))) {
            gzip.write(member("LICENSE", "text".getBytes(StandardCharsets.US_ASCII)));
            gzip.write(member(member, program));
            gzip.write(new byte[1024]);
        }
        return file;
    }

    private static byte[] member(String name, byte[] content) {
        byte[] header = new byte[512];
        byte[] length = "%011o".formatted(content.length).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(name.getBytes(StandardCharsets.US_ASCII), 0, header, 0, name.length());
        System.arraycopy(length, 0, header, 124, length.length);
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        tar.writeBytes(header);
        tar.writeBytes(content);
        tar.writeBytes(new byte[Math.floorMod(-content.length, 512)]);
        return tar.toByteArray();
    }
}
