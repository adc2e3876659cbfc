package io.vaultdr.infra.construct;

import io.vaultdr.runtime.Directories;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Files on this machine that go into templates and assets. */
public final class LocalFiles {
    private LocalFiles() {}

    /** The text of a resource of this module, such as {@code image/install.sh}. */
    public static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(LocalFiles.class.getResourceAsStream("/io/vaultdr/infra/" + name),
                name + ": not on the class path; build infra-cdk again")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(name, e);
        }
    }

    /** Writes {@code files}, name → text, to a directory that exists while {@code asset} copies it. */
    public static <T> T asDirectory(Map<String, String> files, Function<String, T> asset) {
        try {
            Path directory = Files.createTempDirectory("vault-dr-asset");
            try {
                for (Map.Entry<String, String> it : files.entrySet()) {
                    Path file = directory.resolve(it.getKey());
                    Files.createDirectories(file.getParent());
                    Files.writeString(file, it.getValue());
                    // Functions run as another user than the one who deploys.
                    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
                }
                return asset.apply(directory.toString());
            } finally {
                Directories.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("write " + files.keySet(), e);
        }
    }
}
