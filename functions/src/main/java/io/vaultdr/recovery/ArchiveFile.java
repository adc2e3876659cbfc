package io.vaultdr.recovery;

import io.vaultdr.model.Failure;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.stream.Stream;

/** Downloads a snapshot's archive to a file and checks it. */
public final class ArchiveFile {
    private ArchiveFile() {}

    /**
     * Downloads an archive to {@code file}. If a sound one is there already, keeps that.
     *
     * @return what is wrong with the archive; empty if it is sound and at {@code file}
     * @throws Failure.Retryable if the bucket doesn't answer or the disk can't be written
     */
    public static Optional<String> fetch(Catalog catalog, Manifest snapshot, Path file) {
        try {
            if (Files.exists(file) && wrong(snapshot, file).isEmpty()) {
                return Optional.empty();
            }
            if (!(catalog.find(snapshot) instanceof Catalog.Found.Here(InputStream bytes))) {
                return Optional.of("the bucket hasn't its archive, or not to be read at once");
            }
            try (bytes) {
                Files.copy(bytes, file, StandardCopyOption.REPLACE_EXISTING);
            }
            Optional<String> wrong = wrong(snapshot, file);
            if (wrong.isPresent()) {
                Files.deleteIfExists(file);
            }
            return wrong;
        } catch (IOException e) {
            throw new Failure.Retryable("fetch snapshot " + snapshot.id() + " from " + catalog.region(),
                    e.getClass().getSimpleName() + ": " + e.getMessage(), "It is fetched again", e);
        }
    }

    /** The file for an archive in {@code scratch}. Deletes other archives, which an earlier invocation left there. */
    public static Path makeRoom(Path scratch, Manifest snapshot) {
        Path file = in(scratch, snapshot);
        try (Stream<Path> files = Files.list(Files.createDirectories(scratch))) {
            files.filter(other -> other.toString().endsWith(".snap") && !other.equals(file))
                    .forEach(ArchiveFile::delete);
            return file;
        } catch (IOException e) {
            throw unusable(scratch, e);
        }
    }

    public static Path in(Path scratch, Manifest snapshot) {
        return scratch.resolve(snapshot.id() + ".snap");
    }

    /** Deletes {@code file} if it exists. */
    public static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    private static Failure unusable(Path path, IOException e) {
        return new Failure.Retryable("use scratch space at " + path, String.valueOf(e), "It is tried again", e);
    }

    private static Optional<String> wrong(Manifest snapshot, Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Archive.check(in).damage(snapshot);
        }
    }
}
