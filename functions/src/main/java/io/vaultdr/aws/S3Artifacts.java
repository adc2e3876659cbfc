package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.recovery.Artifacts;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.snapshot.Archive;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * Programs from S3, kept on disk between invocations. A file that is there already is hashed again, unless this process
 * has hashed the same file before.
 */
public final class S3Artifacts implements Artifacts {
    private final S3Client s3;
    private final Path directory;
    private final Map<Path, Seen> hashed = new HashMap<>();

    private record Seen(Optional<Object> identity, long bytes, FileTime changed) {
        static Seen of(Path file) throws IOException {
            var is = Files.readAttributes(file, BasicFileAttributes.class);
            return new Seen(Optional.ofNullable(is.fileKey()), is.size(), is.lastModifiedTime());
        }
    }

    public S3Artifacts(S3Client s3, Path directory) {
        this.s3 = s3;
        this.directory = directory;
    }

    @Override
    public synchronized Fetched fetch(ProofSettings.Artifact artifact) {
        Path program = directory.resolve(artifact.sha256());
        try {
            Files.createDirectories(directory,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.exists(program) && intact(program, artifact.sha256())) {
                return new Fetched.At(program);
            }
            Path part = directory.resolve(artifact.sha256() + ".part");
            Files.deleteIfExists(part);
            Optional<InputStream> stored = AwsCalls.find("read s3://" + artifact.bucket() + "/" + artifact.key(),
                    NoSuchKeyException.class,
                    () -> s3.getObject(get -> get.bucket(artifact.bucket()).key(artifact.key())));
            if (stored.isEmpty()) {
                return new Fetched.Missing();
            }
            String sha256;
            try (InputStream in = stored.get(); OutputStream out = Files.newOutputStream(part)) {
                sha256 = copy(in, out);
            }
            if (!sha256.equals(artifact.sha256())) {
                Files.delete(part);
                return new Fetched.Differs(sha256);
            }
            Files.setPosixFilePermissions(part, PosixFilePermissions.fromString("rwx------"));
            Files.move(part, program, StandardCopyOption.ATOMIC_MOVE);
            hashed.put(program, Seen.of(program));
            return new Fetched.At(program);
        } catch (IOException e) {
            throw new Failure.Retryable("fetch " + artifact.key() + " into " + directory, e.toString(),
                    "Scratch space must be writable and have room for it", e);
        }
    }

    private boolean intact(Path program, String sha256) throws IOException {
        Seen now = Seen.of(program);
        if (!now.equals(hashed.get(program))) {
            try (InputStream in = Files.newInputStream(program)) {
                if (!copy(in, OutputStream.nullOutputStream()).equals(sha256)) {
                    return false;
                }
            }
            hashed.put(program, now);
        }
        return true;
    }

    /** Returns the SHA-256 of what it copied. */
    private static String copy(InputStream in, OutputStream out) throws IOException {
        MessageDigest sha256 = Archive.sha256();
        new DigestInputStream(in, sha256).transferTo(out);
        return HexFormat.of().formatHex(sha256.digest());
    }
}
