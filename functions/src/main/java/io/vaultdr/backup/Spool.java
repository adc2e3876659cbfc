package io.vaultdr.backup;

import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.snapshot.Uploads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32;

/**
 * A file that holds the parts of an archive until all readers are done with them. The writer never waits for a reader:
 * if one is slow, the file grows, at most to the archive's size. Otherwise the same few places are written again, which
 * costs far less than new ones.
 */
final class Spool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);

    /** The bytes of the first parts, so that a small archive is sent over several connections too. */
    static final int PART = 8 * 1024 * 1024;

    /** The bytes of the parts after the first three. Each call of the SDK costs a new JVM as much as some MiB. */
    static final int LARGE_PART = 4 * PART;

    private static final int BLOCK = 128 * 1024;

    private final FileChannel file;
    private final int readers;
    private final Deadline deadline;

    /** Readers use a mapping: the SDK interrupts a slow call, and that would close the channel for everybody. */
    private final Arena mappings = Arena.ofShared();

    /** Guarded by {@code this}, as are {@code free} and {@code ended}. */
    private final List<Part> parts = new ArrayList<>();
    private final Deque<Place> free = new ArrayDeque<>();
    private boolean ended;

    private record Place(long offset, MemorySegment bytes) {}

    private record Part(Place place, Uploads.Content content, AtomicInteger readers) {}

    /** Uses {@code file}, which is empty. Each part is kept until it was {@link #release}d {@code readers} times. */
    Spool(FileChannel file, int readers, Deadline deadline) {
        this.file = file;
        this.readers = readers;
        this.deadline = deadline;
    }

    /**
     * Makes the file in {@code directory}. Its name is deleted at once, so the file is gone when the process ends.
     *
     * @throws Failure.Retryable if no file can be made there
     */
    static Spool in(Path directory, int readers, Deadline deadline) {
        try {
            Path path = Files.createTempFile(Files.createDirectories(directory), "vault-dr-", ".snap");
            FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            Files.delete(path);
            return new Spool(file, readers, deadline);
        } catch (IOException e) {
            throw new Failure.Retryable("make a file in " + directory, e.toString(),
                    "The function's ephemeral storage must be writable", e);
        }
    }

    /**
     * Writes all of {@code stream}. The checksums are of what came, so S3 notices if the disk changed it.
     *
     * @throws Failure if the stream breaks off, takes too long, or the disk is full
     */
    void fill(InputStream stream) {
        byte[] block = new byte[BLOCK];
        try {
            long total = 0;
            for (boolean more = true; more;) {
                int size = total < 3 * PART ? PART : LARGE_PART;
                int length = writePart(stream, size, block, total);
                total += length;
                more = length == size;
            }
        } catch (IOException e) {
            throw new Failure.Terminal("write a snapshot to disk", e.toString(),
                    "If the disk is full, raise the function's ephemeral storage (snapshots.largest)", e);
        } finally {
            end();
        }
    }

    private int writePart(InputStream stream, int size, byte[] block, long before) throws IOException {
        Optional<Place> used = freePlace();
        long offset = used.isPresent() ? used.get().offset() : file.size();
        CRC32 checksum = new CRC32();
        int length = 0;
        for (int count = BLOCK; count == BLOCK && length < size; length += count) {
            count = read(stream, block, before + length);
            checksum.update(block, 0, count);
            for (ByteBuffer rest = ByteBuffer.wrap(block, 0, count); rest.hasRemaining();) {
                file.write(rest, offset + length + rest.position());
            }
        }
        if (length > 0) {
            add(used.isPresent()
                    ? used.get()
                    : new Place(offset, file.map(FileChannel.MapMode.READ_ONLY, offset, length, mappings)), length,
                    (int) checksum.getValue());
        }
        return length;
    }

    private int read(InputStream stream, byte[] block, long before) {
        inTime("read a snapshot");
        try {
            return stream.readNBytes(block, 0, BLOCK);
        } catch (IOException e) {
            throw new Failure.Retryable("read a snapshot",
                    "it broke off after " + before + " bytes (" + e.getMessage() + ")", "It is taken again", e);
        }
    }

    private synchronized Optional<Place> freePlace() {
        return Optional.ofNullable(free.poll());
    }

    private synchronized void add(Place place, int length, int crc32) {
        MemorySegment bytes = place.bytes().asSlice(0, length);
        parts.add(new Part(place,
                new Uploads.Content(length, crc32, () -> new ByteBufferBackedInputStream(bytes.asByteBuffer())),
                new AtomicInteger(readers)));
        notifyAll();
    }

    private synchronized void end() {
        ended = true;
        notifyAll();
    }

    /**
     * Waits for part {@code number}; the first is 1.
     *
     * @return empty if the stream ended, or broke off, before it
     * @throws Failure.Terminal if the time is over
     */
    synchronized Optional<Uploads.Content> part(int number) {
        try {
            while (number > parts.size() && !ended && !deadline.passed()) {
                wait(1_000);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure.Retryable("wait for the archive", "interrupted", "It is taken again", e);
        }
        inTime("check and upload the archive");
        return number > parts.size() ? Optional.empty() : Optional.of(parts.get(number - 1).content());
    }

    /** Notes that one reader won't read part {@code number} again. */
    synchronized void release(int number) {
        Part part = parts.get(number - 1);
        if (part.readers().decrementAndGet() == 0 && part.content().length() == LARGE_PART) {
            free.push(part.place());
        }
    }

    /** All parts in their order, for one reader. Waits for each, and releases it when it is read. */
    InputStream whole() {
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private int read;

            @Override
            public boolean hasMoreElements() {
                return part(read + 1).isPresent();
            }

            @Override
            public InputStream nextElement() {
                if (read > 0) {
                    release(read);
                }
                return part(++read).orElseThrow().source().get();
            }
        });
    }

    private void inTime(String what) {
        if (deadline.passed()) {
            throw new Failure.Terminal(what, "the function's time is over",
                    "Nothing of it is kept. If this happens again, raise the function's time-out");
        }
    }

    /** Frees the disk. A reader that still reads gets an {@link IllegalStateException}. */
    @Override
    public void close() {
        try (file) {
            mappings.close();
        } catch (IOException e) {
            LOG.warn("A temporary file could not be closed: {}", e.toString());
        }
    }
}
