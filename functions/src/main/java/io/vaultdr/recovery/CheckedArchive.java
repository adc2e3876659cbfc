package io.vaultdr.recovery;

import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Manifest;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An archive that is checked while a server reads it. The last bytes are returned only after the whole archive was
 * checked and compared with its manifest. If something is wrong, the read throws. So no server ever gets a complete
 * damaged archive.
 */
final class CheckedArchive extends InputStream {
    private static final int BLOCKS = 64;
    private static final byte[] END = {};

    private final InputStream source;
    private final Manifest manifest;
    private final BlockingQueue<byte[]> toCheck = new ArrayBlockingQueue<>(BLOCKS);
    private final CompletableFuture<Archive> found = new CompletableFuture<>();
    private final Thread checker;
    private final MessageDigest sha256 = Archive.sha256();
    private final AtomicLong given = new AtomicLong();
    private volatile boolean unreadable;

    /** Reads {@code source}, which the caller closes. */
    CheckedArchive(InputStream source, Manifest manifest) {
        this.source = source;
        this.manifest = manifest;
        this.checker = Thread.ofPlatform().daemon().name("archive-check").start(this::check);
    }

    /** How many bytes were read. Shows whether the server still reads. */
    long given() {
        return given.get();
    }

    /** What is wrong with it, as a sentence; empty if nothing is, or if the check isn't finished. */
    Optional<String> wrong() {
        return checked().flatMap(archive -> archive.damage(manifest));
    }

    /** Its hash, after it was read to its end and found sound. */
    Optional<String> sha256() {
        return checked().filter(Archive.Sound.class::isInstance).map(it -> ((Archive.Sound) it).sha256());
    }

    private Optional<Archive> checked() {
        return found.state() == Future.State.SUCCESS ? Optional.of(found.resultNow()) : Optional.empty();
    }

    /** Whether the bucket ended the download early. The archive may still be sound. */
    boolean unreadable() {
        return unreadable;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count;
        try {
            count = source.read(buffer, offset, length);
        } catch (IOException e) {
            unreadable = true;
            throw e;
        }
        if (count < 0) {
            give(END);
            conclude();
            return -1;
        }
        sha256.update(buffer, offset, count);
        give(Arrays.copyOfRange(buffer, offset, offset + count));
        if (given.get() + count >= manifest.bytes()) {
            // These are the last bytes of the manifest's length. If others follow, only the check gets them.
            for (byte[] more = new byte[BLOCKS];;) {
                int rest = source.read(more);
                sha256.update(more, 0, Math.max(0, rest));
                give(rest < 0 ? END : Arrays.copyOf(more, rest));
                if (rest < 0 || found.isDone()) {
                    break;
                }
            }
            conclude();
        }
        given.addAndGet(count);
        return count;
    }

    private void give(byte[] block) throws IOException {
        try {
            while (!toCheck.offer(block, 100, TimeUnit.MILLISECONDS)) {
                if (found.isDone()) {
                    break;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        if (wrong().isPresent()) {
            throw new IOException("the archive is damaged");
        }
    }

    private void conclude() throws IOException {
        try {
            found.get(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the archive could not be checked", e);
        }
        if (wrong().isPresent()) {
            throw new IOException("the archive is damaged");
        }
    }

    @Override
    public void close() {
        checker.interrupt();
    }

    private void check() {
        try {
            found.complete(Archive.check(new Queue(), sha256));
        } catch (IOException | RuntimeException e) {
            found.completeExceptionally(e);
        }
    }

    /** The check reads from this stream. It is interrupted if the server stops reading. */
    private final class Queue extends InputStream {
        private byte[] block = {0};
        private int position = 1;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            while (position == block.length) {
                if (block.length == 0) {
                    return -1;
                }
                try {
                    block = toCheck.take();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("the archive's reader gave up", e);
                }
                position = 0;
            }
            int count = Math.min(length, block.length - position);
            System.arraycopy(block, position, buffer, offset, count);
            position += count;
            return count;
        }
    }
}
