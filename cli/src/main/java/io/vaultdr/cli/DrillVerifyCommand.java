package io.vaultdr.cli;

import io.vaultdr.aws.KmsSigner;
import io.vaultdr.drill.ReportCheck;
import io.vaultdr.runtime.Json;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import software.amazon.awssdk.arns.Arn;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.List;

@Command(
    name = "verify",
    header = "Checks the signature of a drill's report.",
    description = {
            "FILE is report.json or report.html from the drill bucket. Its signature is expected beside it, as"
                    + " FILE.sig. With --public-key the command needs no network.",
            "",
            "With openssl:",
            "openssl dgst -sha256 -verify public.pem -signature report.json.sig report.json"},
    exitCodeList = {
            "0:the report is as it was signed",
            "1:the report was changed; the answer says where",
            "2:the file, signature or key can't be read",
            "3:KMS failed"})
final class DrillVerifyCommand extends BaseCommand {
    @Parameters(paramLabel = "FILE", description = "The report.")
    private Path file = Path.of("");

    @Option(
        names = "--signature",
        paramLabel = "FILE",
        description = "Its signature, in DER. Default: the report's name with .sig")
    private @Nullable Path signature;

    @ArgGroup
    private @Nullable Key key;

    /** One of the two. */
    static final class Key {
        @Option(
            names = "--key",
            paramLabel = "ARN",
            description = "The KMS key that must have signed the report. Default: the key that the report names. A forged"
                    + " report would name another key, so give yours.")
        private String arn = "";

        @Option(names = "--public-key", paramLabel = "FILE", description = "The public key, PEM or DER.")
        private @Nullable Path file;
    }

    @Override
    public Integer call() {
        byte[] report = bytes(file, "a drill's report");
        byte[] signed = bytes(signature != null ? signature : Path.of(file + ".sig"), "the report's signature");
        String named = signingKey(report);
        PublicKey by = key == null ? ofKms(named)
                : key.file == null ? ofKms(key.arn)
                : publicKey(bytes(key.file, "a public key"), key.file.toString());
        return switch (ReportCheck.check(report, signed, by)) {
            case ReportCheck.Finding.Genuine() -> {
                say("genuine  " + file);
                if (key == null) {
                    say("  signed by " + named + ", which the report names itself: make sure that this key is yours");
                }
                yield ExitCode.OK;
            }
            case ReportCheck.Finding.Altered(List<String> what) -> {
                say("altered  " + file);
                what.forEach(one -> say("  " + one));
                yield ExitCode.NO;
            }
        };
    }

    private static PublicKey ofKms(String arn) {
        String region = Arn.tryFromString(arn)
                .flatMap(Arn::region)
                .orElseThrow(() -> new UsageError(
                        "key '" + arn + "': expected a KMS key's ARN with --key, or --public-key FILE"));
        return publicKey(new KmsSigner(AwsAccount.clients().kms(region), arn).publicKey(), arn);
    }

    private static PublicKey publicKey(byte[] bytes, String where) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        try {
            byte[] der = text.startsWith("-----BEGIN PUBLIC KEY-----")
                    ? Base64.getMimeDecoder().decode(text.replaceAll("-----[A-Z ]+-----", "").strip())
                    : bytes;
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(der));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new UsageError(where + ": expected an EC public key, PEM (BEGIN PUBLIC KEY) or DER");
        }
    }

    /** The key that the report names; empty for the HTML report. */
    private static String signingKey(byte[] report) {
        try {
            return Json.MAPPER.readTree(report).path("signingKey").asText();
        } catch (IOException e) {
            return "";
        }
    }

    private static byte[] bytes(Path file, String what) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UsageError(file + " can't be read, expected " + what);
        }
    }
}
