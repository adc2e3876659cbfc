package io.vaultdr.snapshot;

import io.vaultdr.runtime.NativeCryptography;

import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The result of checking a snapshot's archive: it is sound, or bad for a reason.
 *
 * <p>
 * Servers restore archives that lack their last bytes, have a wrong checksum, or have other data after their end. So
 * everything is checked here: one gzip member with its trailer and nothing after it; a tar with exactly
 * {@code meta.json}, {@code state.bin}, {@code SHA256SUMS} and {@code SHA256SUMS.sealed}, each once, in any order, and
 * its end-of-archive mark; both hashes; {@code Size}; and a sealed member that isn't empty. The hashes in the archive
 * aren't signed, so the manifest keeps {@link Sound#sha256()} of the whole archive.
 */
public sealed interface Archive {
    /**
     * Reads an archive to its end, or to the first error. Needs the same memory for every size. Doesn't close
     * {@code in}.
     *
     * @throws IOException if {@code in} can't be read; the archive may still be sound
     */
    static Archive check(InputStream in) throws IOException {
        MessageDigest sha256 = sha256();
        return check(new DigestInputStream(in, sha256), sha256);
    }

    /**
     * The same for a caller that hashes the archive itself, on another thread.
     *
     * @param sha256 has hashed all of the archive when {@code in} ends
     */
    static Archive check(InputStream in, MessageDigest sha256) throws IOException {
        return new ArchiveCheck(in).run(() -> HexFormat.of().formatHex(sha256.digest()));
    }

    /** What is wrong with it, in words; empty if it is the sound archive that {@code manifest} describes. */
    default Optional<String> damage(Manifest manifest) {
        return switch (this) {
            case Bad bad -> Optional.of("%s at byte %d: %s".formatted(bad.reason(), bad.offset(), bad.detail()));
            case Sound sound when sound.sha256().equals(manifest.sha256()) -> Optional.empty();
            case Sound _ -> Optional.of("its hash isn't the manifest's");
        };
    }

    static MessageDigest sha256() {
        NativeCryptography.prefer();
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    /**
     * The archive is sound.
     *
     * @param bytes the archive's length
     * @param sha256 the archive's hash, lower-case hex
     * @param id the server's own name for the snapshot
     * @param index the Raft index it was taken at
     * @param term the Raft term
     * @param stateBytes the length of {@code state.bin}
     * @param members names in the order they came
     * @param compression whether the server compressed it
     * @param servers the servers of the Raft configuration in it
     */
    record Sound(long bytes, String sha256, String id, long index, long term, long stateBytes, List<String> members,
            Compression compression, List<Server> servers) implements Archive {}

    /**
     * The archive is damaged.
     *
     * @param offset how many bytes of the archive had been read
     * @param detail what was read and what was expected
     */
    record Bad(Reason reason, long offset, String detail) implements Archive {}

    enum Reason {
        /** Doesn't begin as gzip does. */
        NOT_GZIP,
        /** A gzip header with fields that no server writes. */
        GZIP_HEADER, TRUNCATED,
        /** The compressed data can't be unpacked. */
        DEFLATE,
        /** The unpacked data doesn't fit the gzip trailer's CRC-32. */
        GZIP_CHECKSUM,
        /** The unpacked data doesn't fit the gzip trailer's length. */
        GZIP_LENGTH, SECOND_GZIP_MEMBER, TRAILING_BYTES,
        /** A tar header, its padding or its end can't be read. */
        TAR,
        /** The tar has no end-of-archive mark. */
        TAR_END,
        /** A member that doesn't belong there. */
        EXTRA_MEMBER, REPEATED_MEMBER, MISSING_MEMBER,
        /** A member far larger than it can be. */
        OVERSIZED_MEMBER,
        /** {@code meta.json} can't be read. */
        META,
        /** {@code SHA256SUMS} can't be read. */
        SUMS,
        /** A member's content doesn't fit its hash. */
        HASH,
        /** {@code state.bin} isn't as long as {@code meta.json} says. */
        SIZE,
        /** {@code SHA256SUMS.sealed} is empty: the seal didn't work when it was taken. */
        EMPTY_SEALED
    }

    /** Whether the server compressed the archive. */
    enum Compression {
        /** Vault, and OpenBao before 2.6. */
        DEFLATED,
        /** OpenBao from 2.6 on. */
        STORED
    }

    /** A server of the Raft configuration in {@code meta.json}. */
    record Server(String id, String address, String suffrage) {}
}
