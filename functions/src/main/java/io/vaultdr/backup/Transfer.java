package io.vaultdr.backup;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Uploads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Brings one archive into every bucket. {@link #receive} reads it into a {@link Spool} as fast as it comes. Meanwhile
 * it is checked, and each bucket gets its parts. {@link #commit} completes the uploads, {@link #close} aborts those
 * that it didn't complete. So no bucket ever holds an archive that wasn't checked, and a slow bucket doesn't slow the
 * others down.
 */
final class Transfer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Transfer.class);

    /** How many parts each bucket gets at once. */
    private static final int PARTS_AT_ONCE = 3;

    /** How long a bucket waits until the one before it has the manifest. */
    private static final Duration TURN = Duration.ofSeconds(20);

    private final List<? extends Uploads> buckets;
    private final String key;
    private final Spool spool;
    private final Deadline deadline;
    private final List<CompletableFuture<Result>> results = new ArrayList<>();
    private final CompletableFuture<Optional<Manifest>> verdict = new CompletableFuture<>();
    private volatile boolean closed;

    /** What came of one bucket's copy. */
    sealed interface Result {
        /** The bucket has the archive and its manifest. */
        record Committed() implements Result {}

        /** Another run had committed this id before. */
        record AlreadyThere() implements Result {}

        /** The bucket doesn't have the archive. */
        record Failed(String why) implements Result {}
    }

    /**
     * Prepares an upload into {@code buckets} under {@code key}.
     *
     * @param directory for the file
     * @throws Failure.Retryable if no file can be made there
     */
    Transfer(List<? extends Uploads> buckets, String key, Path directory, Deadline deadline) {
        this.buckets = buckets;
        this.key = key;
        // The check is a reader too.
        this.spool = Spool.in(directory, buckets.size() + 1, deadline);
        this.deadline = deadline;
    }

    /**
     * Opens {@code source}, reads it to its end and checks the archive. The uploads may still be running afterwards.
     *
     * @throws Failure if the stream can't be opened, breaks off, takes too long, or the disk is full
     */
    Archive receive(Supplier<InputStream> source) {
        MessageDigest sha256 = Archive.sha256();
        Supplier<Archive> checked;
        try (InputStream stream = source.get()) {
            checked = Parallel.begin(() -> check(sha256));
            CompletableFuture<Result> before = CompletableFuture.completedFuture(new Result.Failed("it is the first"));
            for (Uploads bucket : buckets) {
                CompletableFuture<Result> turn = before;
                before = CompletableFuture.supplyAsync(() -> upload(bucket, turn), Thread::startVirtualThread);
                results.add(before);
            }
            spool.fill(new DigestInputStream(stream, sha256));
        } catch (IOException e) {
            throw new Failure.Retryable("close the archive's stream", e.toString(), "It is taken again", e);
        }
        return checked.get();
    }

    /** Follows the stream through the file, so that a slow check doesn't hold up the server. */
    private Archive check(MessageDigest sha256) {
        try {
            return Archive.check(spool.whole(), sha256);
        } catch (IOException e) {
            throw new Failure.Retryable("check the archive", "its file can't be read: " + e, "It is taken again", e);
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
        spool.close();
    }

    /** Everything that happens with one bucket. Never throws. */
    private Result upload(Uploads bucket, CompletableFuture<Result> before) {
        Optional<Uploads.Upload> begun = Optional.empty();
        boolean completed = false;
        try {
            Uploads.Upload upload = twice(() -> bucket.begin(key));
            begun = Optional.of(upload);
            List<Uploads.Part> parts = send(upload);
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
    private List<Uploads.Part> send(Uploads.Upload upload) {
        AtomicInteger taken = new AtomicInteger();
        AtomicBoolean failed = new AtomicBoolean();
        Map<Integer, Uploads.Part> sent = new ConcurrentSkipListMap<>();
        Parallel.run(Collections.nCopies(PARTS_AT_ONCE, upload), it -> {
            try {
                while (true) {
                    int number = taken.incrementAndGet();
                    Optional<Uploads.Content> part = spool.part(number);
                    if (part.isEmpty() || closed || failed.get()) {
                        return;
                    }
                    sent.put(number, twice(() -> it.put(number, part.get())));
                    spool.release(number);
                }
            } catch (RuntimeException e) {
                failed.set(true);
                throw e;
            }
        });
        return List.copyOf(sent.values());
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
}
