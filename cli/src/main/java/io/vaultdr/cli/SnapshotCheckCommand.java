package io.vaultdr.cli;

import io.vaultdr.runtime.Json;
import io.vaultdr.snapshot.Archive;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** {@code snapshot check FILE}: the checks of TakeSnapshot, on a file. */
@Command(
    name = "check",
    header = "Checks whether a snapshot file is complete.",
    description = {
            "Servers restore damaged files without a word. This command finds missing bytes, wrong checksums and"
                    + " missing parts. It needs little memory, whatever the size.",
            "",
            "From a bucket: aws s3 cp s3://BUCKET/KEY - | vault-dr snapshot check -"},
    exitCodeList = {"0:the file is good", "1:the file is bad; the answer says why", "2:the file can't be read"})
final class SnapshotCheckCommand extends BaseCommand {
    @Parameters(paramLabel = "FILE|-", description = "The snapshot file; - reads standard input.")
    private String file = "";

    @Option(names = "--json", description = "Print the result as JSON, on one line.")
    private boolean json;

    @Override
    public Integer call() {
        Archive archive;
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(readable(file))) {
            archive = Archive.check(in);
        } catch (IOException e) {
            throw new UsageError(file + " can't be read: " + e.getMessage());
        }
        switch (archive) {
            case Archive.Sound sound when json -> say(Json.text(Map.of("good", sound)));
            case Archive.Bad bad when json -> say(Json.text(Map.of("bad", bad)));
            case Archive.Sound sound -> print(sound);
            case Archive.Bad bad -> out().printf(Locale.ROOT, "bad    %s%n  reason  %s%n  offset  %,d%n  found   %s%n",
                    file, bad.reason().name().toLowerCase(Locale.ROOT).replace('_', ' '), bad.offset(), bad.detail());
        }
        return archive instanceof Archive.Sound ? ExitCode.OK : ExitCode.NO;
    }

    private static Path readable(String file) {
        Path path = Path.of(file);
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw new UsageError(file + (Files.isDirectory(path) ? ": a folder" : ": no such file")
                    + ", expected a snapshot file, or - for standard input");
        }
        return path;
    }

    private void print(Archive.Sound sound) {
        out().printf(Locale.ROOT, """
                good   %s
                  index        %d
                  term         %d
                  archive      %,d bytes, sha256 %s
                  state        %,d bytes
                  compression  %s
                  members      %s
                """, file, sound.index(), sound.term(), sound.bytes(), sound.sha256(), sound.stateBytes(),
                switch (sound.compression()) {
                    case STORED -> "none (OpenBao from 2.6 on)";
                    case DEFLATED -> "deflate (Vault, and OpenBao before 2.6)";
                }, String.join(", ", sound.members()));
        sound.servers()
                .forEach(it -> out().printf(Locale.ROOT, "  server       %s  %s  %s%n", it.id(), it.address(),
                        it.suffrage().toLowerCase(Locale.ROOT)));
    }
}
