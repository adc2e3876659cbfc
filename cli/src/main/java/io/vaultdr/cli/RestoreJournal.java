package io.vaultdr.cli;

import com.fasterxml.jackson.core.type.TypeReference;

import io.vaultdr.promotion.Journal;
import io.vaultdr.runtime.Json;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;

/**
 * The progress of a restore, in a file, so that the same command can continue it later. It is printed too, and holds no
 * secret.
 */
final class RestoreJournal implements Journal {
    private final Path file;
    private final PrintWriter out;
    private final Map<String, String> remembered;

    /** Continues {@code file}, or begins it. */
    RestoreJournal(Path file, PrintWriter out) {
        this.file = file;
        this.out = out;
        try {
            Files.createDirectories(file.getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            remembered = Files.exists(file)
                    ? Json.MAPPER.readValue(Files.readString(file), new TypeReference<TreeMap<String, String>>() {})
                    : new TreeMap<>();
        } catch (IOException e) {
            throw new UsageError(
                    file + " can't be read, expected the journal of an earlier restore; move it away to begin again");
        }
    }

    @Override
    public Map<String, String> remembered() {
        return Map.copyOf(remembered);
    }

    @Override
    public void remember(Map<String, String> facts) {
        remembered.putAll(facts);
        try {
            Path next = file.resolveSibling(file.getFileName() + ".next");
            Files.writeString(next, Json.text(remembered));
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        facts.forEach((key, value) -> addFinding(key + ": " + value));
    }

    @Override
    public void addFinding(String sentence) {
        out.println("  " + sentence);
    }
}
