package io.vaultdr.backup;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Uploads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * Brings one archive into every bucket. {@link #receive} reads it into a file as fast as it comes, checks it meanwhile,
 * and then sends its parts to each bucket. {@link #commit} completes the uploads, {@link #close} aborts those that it
 * didn't complete. So no bucket ever holds an archive that wasn't checked, and a slow bucket doesn't slow the others
 * down.
 */
final class Transfer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Transfer.class);

    /** The size of the first parts, so that a small archive is sent over several connections too. */
    static final int PART = 8 * 1024 * 1024;

    /** The size of the others. Each call of the SDK costs a new JVM as much as some MiB of content. */
    static final int LARGE_PART = 6 * PART;

    private static final int BLOCK = 128 * 1024;

    /** How many parts each bucket gets at once. */
    private static final int PARTS_AT_ONCE = 3;

    /** How long a bucket waits until the one before it has the manifest. */
    private static final Duration TURN = Duration.ofSeconds(20);

    private final List<? extends Uploads> buckets;
    private final String key;
    private final RandomAccessFile file;
    private final Deadline deadline;
    private final List<CompletableFuture<Result>> results = new ArrayList<>();
    private final CompletableFuture<Optional<Manifest>> verdict = new CompletableFuture<>();
    private volatile boolean closed;

    /** How much of the archive is in the file; guarded by {@code file}, as is {@code ended}. */
    private long written;

    /** Whether nothing more comes. */
    private boolean ended;

    /** What came of one bucket's copy. */
    sealed interface Result {
        /** The bucket has the archive and its manifest. */
        record Committed() implements Result {}

        /** Another run had committed this id before. */
        record AlreadyThere() implements Result {}

        /** The bucket doesn't have the archive. */
        record Failed(String why) implements Result {}
    }

    /** Uses {@code file}, which is empty. */
    Transfer(List<? extends Uploads> buckets, String key, RandomAccessFile file, Deadline deadline) {
        this.buckets = buckets;
        this.key = key;
        this.file = file;
        this.deadline = deadline;
    }

    /**
     * Prepares an upload into {@code buckets} under {@code key}.
     *
     * @param directory for the file. Its name is deleted at once, so the file is gone when the process ends
     * @throws Failure.Retryable if no file can be made there
     */
    static Transfer into(List<? extends Uploads> buckets, String key, Path directory, Deadline deadline) {
        try {
            Path path = Files.createTempFile(Files.createDirectories(directory), "vault-dr-", ".snap");
            RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
            Files.delete(path);
            return new Transfer(buckets, key, file, deadline);
        } catch (IOException e) {
            throw new Failure.Retryable("make a file in " + directory, e.toString(),
                    "The function's ephemeral storage must be writable", e);
        }
    }

    /**
     * Reads {@code stream} to its end and checks the archive on the way, then begins the uploads.
     *
     * @throws Failure if the stream breaks off, takes too long, or the disk is full
     */
    Archive receive(InputStream stream) {
        MessageDigest sha256 = Archive.sha256();
        Supplier<Archive> checked = Parallel.begin(() -> check(sha256));
        List<Uploads.Content> parts = read(stream, sha256);
        CompletableFuture<Result> before = CompletableFuture.completedFuture(new Result.Failed("it is the first"));
        for (Uploads bucket : buckets) {
            CompletableFuture<Result> turn = before;
            before = CompletableFuture.supplyAsync(() -> upload(bucket, parts, turn),
                    task -> Thread.ofVirtual().name("upload to " + bucket.region()).start(task));
            results.add(before);
        }
        return checked.get();
    }

    /** Follows the stream through the file, so that a slow check doesn't hold up the server. */
    private Archive check(MessageDigest sha256) {
        try {
            return Archive.check(new Slice(0, Long.MAX_VALUE), sha256);
        } catch (IOException e) {
            throw new Failure.Retryable("check the archive", "its file can't be read: " + e, "It is taken again", e);
        }
    }

    /** Writes the stream to the file. The checksums are of what came, so S3 notices if the disk changed it. */
    private List<Uploads.Content> read(InputStream stream, MessageDigest sha256) {
        List<Uploads.Content> parts = new ArrayList<>();
        CRC32 checksum = new CRC32();
        byte[] block = new byte[BLOCK];
        long length = 0;
        long start = 0;
        try {
            for (int count = stream.readNBytes(block, 0, BLOCK); count > 0; count = stream.readNBytes(block, 0,
                    BLOCK)) {
                if (deadline.passed()) {
                    throw outOfTime("read a snapshot");
                }
                write(ByteBuffer.wrap(block, 0, count), length);
                sha256.update(block, 0, count);
                checksum.update(block, 0, count);
                length += count;
                if (length - start == (parts.size() < PARTS_AT_ONCE ? PART : LARGE_PART)) {
                    parts.add(part(start, length, checksum));
                    start = length;
                }
            }
            if (length > start) {
                parts.add(part(start, length, checksum));
            }
            return parts;
        } catch (IOException e) {
            throw new Failure.Retryable("read a snapshot",
                    "it broke off after " + length + " bytes (" + e.getMessage() + ")", "It is taken again", e);
        } finally {
            synchronized (file) {
                ended = true;
                file.notifyAll();
            }
        }
    }

    private Uploads.Content part(long start, long end, CRC32 checksum) {
        int value = (int) checksum.getValue();
        checksum.reset();
        return new Uploads.Content(end - start, value, () -> new BufferedInputStream(new Slice(start, end), BLOCK));
    }

    /** Writes outside of the lock, so that the check reads on meanwhile. */
    private void write(ByteBuffer block, long position) {
        try {
            while (block.hasRemaining()) {
                file.getChannel().write(block, position + block.position());
            }
        } catch (IOException e) {
            throw new Failure.Terminal("write a snapshot to disk", e.toString(),
                    "If the disk is full, raise the function's ephemeral storage (snapshots.largest)", e);
        }
        synchronized (file) {
            written = position + block.limit();
            file.notifyAll();
        }
    }

    /**
     * Completes the uploads and commits them with {@code manifest}, bucket by bucket. Waits for all of them, but not
     * beyond the deadline.
     *
     * @return a result for each bucket, in their order
     */
    List<Result> commit(Manifest manifest) {
        verdict.complete(Optional.of(manifest));
        return results.stream()
                .map(result -> result.copy()
                        .completeOnTimeout(new Result.Failed("the function's time was over before it was uploaded"),
                                deadline.left().toMillis(), TimeUnit.MILLISECONDS)
                        .join())
                .toList();
    }

    /** Aborts the uploads that weren't completed, and waits up to five seconds for that. */
    @Override
    public void close() {
        closed = true;
        verdict.complete(Optional.empty());
        boolean ended = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> true)
                .completeOnTimeout(false, 5, TimeUnit.SECONDS)
                .join();
        if (!ended) {
            LOG.warn("An upload hangs and could not be aborted; a later run aborts it");
        }
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("A temporary file could not be closed: {}", e.toString());
        }
    }

    /** Everything that happens with one bucket. Never throws. */
    private Result upload(Uploads bucket, List<Uploads.Content> archive, CompletableFuture<Result> before) {
        Optional<Uploads.Upload> begun = Optional.empty();
        boolean completed = false;
        try {
            Uploads.Upload upload = twice(() -> bucket.begin(key));
            begun = Optional.of(upload);
            List<Uploads.Part> parts = send(upload, archive);
            Optional<Manifest> manifest = verdict.join();
            // Closed before its last part was there: the run has given up and says that nothing was kept.
            if (manifest.isEmpty() || closed) {
                return new Result.Failed("aborted");
            }
            if (isThereIn(before) || twice(() -> committedByAnother(bucket, manifest.get()))) {
                return new Result.AlreadyThere();
            }
            completed = twice(() -> {
                upload.complete(parts);
                return true;
            });
            return twice(() -> bucket.commit(manifest.get())) ? new Result.Committed() : new Result.AlreadyThere();
        } catch (Failure e) {
            return new Result.Failed(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return new Result.Failed(e.toString());
        } finally {
            if (!completed) {
                begun.ifPresent(Uploads.Upload::abort);
            }
        }
    }

    /** Sends all parts, a few at once; after a part that failed, no further ones. */
    private List<Uploads.Part> send(Uploads.Upload upload, List<Uploads.Content> archive) {
        AtomicBoolean failed = new AtomicBoolean();
        List<Integer> numbers = IntStream.rangeClosed(1, archive.size()).boxed().toList();
        return Parallel.each(numbers, PARTS_AT_ONCE, number -> {
            if (closed || failed.get() || deadline.passed()) {
                throw outOfTime("upload the archive");
            }
            try {
                return twice(() -> upload.put(number, archive.get(number - 1)));
            } catch (RuntimeException e) {
                failed.set(true);
                throw e;
            }
        });
    }

    /** Repeats a call that failed for now, once. Every call of a bucket may be repeated. */
    private <T> T twice(Supplier<T> call) {
        try {
            return call.get();
        } catch (Failure.Retryable | Failure.OutcomeUnknown e) {
            if (closed || deadline.passed()) {
                throw e;
            }
            LOG.warn("A call of a bucket is repeated: {}", e.getMessage());
            return call.get();
        }
    }

    /**
     * Buckets are committed one after the other, so that of two runs at once the same one wins everywhere. A bucket
     * that doesn't answer delays the next one by {@link #TURN} only.
     */
    private static boolean isThereIn(CompletableFuture<Result> before) {
        return before.copy()
                .completeOnTimeout(new Result.Failed("no answer yet"), TURN.toMillis(), TimeUnit.MILLISECONDS)
                .join() instanceof Result.AlreadyThere;
    }

    private static boolean committedByAnother(Uploads bucket, Manifest manifest) {
        return bucket.committed(manifest.id()).filter(other -> !other.nonce().equals(manifest.nonce())).isPresent();
    }

    private static Failure outOfTime(String what) {
        return new Failure.Terminal(what, "the function's time is over",
                "Nothing of it is kept. If this happens again, raise the function's time-out");
    }

    /**
     * The file from {@code position} to {@code end}, or to the end of the stream: then it waits for what comes. Not
     * read through a channel: the SDK interrupts a call that takes too long, and an interrupt closes the channel for
     * everybody.
     */
    private final class Slice extends InputStream {
        private final long end;
        private long position;

        private Slice(long position, long end) {
            this.position = position;
            this.end = end;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (position == end) {
                return -1;
            }
            synchronized (file) {
                while (position == written && !ended && !deadline.passed()) {
                    awaitMore();
                }
                if (deadline.passed()) {
                    throw outOfTime("read the archive's file");
                }
                if (position == written) {
                    return -1;
                }
                file.seek(position);
                int count = file.read(buffer, offset, (int) Math.min(length, Math.min(end, written) - position));
                position += count;
                return count;
            }
        }

        private void awaitMore() throws IOException {
            try {
                file.wait(1_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while the archive was read");
            }
        }
    }
}
