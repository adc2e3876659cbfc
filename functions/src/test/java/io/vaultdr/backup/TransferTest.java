package io.vaultdr.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.backup.Transfer.Result;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Archives;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Snapshots;
import io.vaultdr.snapshot.Uploads;
import io.vaultdr.testing.PartInMemory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

class TransferTest {
    private static final Clock CLOCK = Clock.systemUTC();
    private static final String KEY = "archives/payments";

    private final UploadsInMemory home = new UploadsInMemory();
    private final UploadsInMemory dr = new UploadsInMemory();

    @TempDir
    private Path directory = Path.of("unset");

    @ParameterizedTest
    @ValueSource(ints = {1, Spool.PART - 1, Spool.PART, Spool.PART + 1, 3 * Spool.PART + Spool.LARGE_PART + 77_777})
    void bucketsGetEveryByteWithTheChecksumsOfWhatCame(int size) {
        byte[] came = new byte[size];
        new Random(size).nextBytes(came);
        int[] starts = IntStream.of(0, 8, 16, 24, 56, 88).map(mib -> mib << 20).toArray();
        UploadsInMemory comparing = new UploadsInMemory() {
            @Override
            Part put(int number, Content content) {
                Content expected = PartInMemory
                        .of(Arrays.copyOfRange(came, starts[number - 1], Math.min(size, starts[number])));
                assertEquals(expected.crc32(), content.crc32(), "part " + number);
                assertEquals(expected.length(), content.length(), "part " + number);
                return super.put(number, content);
            }
        };
        try (Transfer transfer = into(List.of(comparing, dr))) {
            transfer.receive(() -> new ByteArrayInputStream(came));
            assertEquals(List.of(new Result.Committed(), new Result.Committed()), transfer.commit(manifest()));
        }
        assertArrayEquals(came, comparing.archive());
        assertArrayEquals(came, dr.archive());
    }

    @Test
    void abortsUploadsOfADamagedArchive() {
        byte[] archive = Archives.sound(Spool.PART).stored();
        archive[archive.length / 2] ^= 1;
        try (Transfer transfer = into(List.of(home, dr))) {
            assertInstanceOf(Archive.Bad.class, transfer.receive(() -> new ByteArrayInputStream(archive)));
        }
        assertTrue(home.aborted());
        assertTrue(dr.aborted());
    }

    @Test
    void abortsTheUploadOfAStreamThatBrokeOff() {
        InputStream broken = new SequenceInputStream(new ByteArrayInputStream(new byte[Spool.PART + 10]),
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new IOException("reset");
                    }
                });
        try (Transfer transfer = into(List.of(home))) {
            Failure failure = assertThrows(Failure.Retryable.class, () -> transfer.receive(() -> broken));
            assertTrue(failure.toString().contains("broke off after"), failure::toString);
        }
        assertTrue(home.aborted());
    }

    @Test
    void sendsAPartAgainThatWasInterruptedAndDisturbsNoOtherBucket() {
        byte[] archive = Archives.sound(2 * Spool.PART).stored();
        AtomicBoolean interrupted = new AtomicBoolean();
        UploadsInMemory slow = new UploadsInMemory() {
            @Override
            Part put(int number, Content content) {
                if (interrupted.getAndSet(true)) {
                    return super.put(number, content);
                }
                // As the SDK does when a part takes too long.
                Thread.currentThread().interrupt();
                super.put(number, content);
                assertTrue(Thread.interrupted(), "it is asked for afterwards");
                throw new Failure.OutcomeUnknown("send", "its time was over", "Again");
            }
        };
        try (Transfer transfer = into(List.of(slow, dr))) {
            assertInstanceOf(Archive.Sound.class, transfer.receive(() -> new ByteArrayInputStream(archive)));
            assertEquals(List.of(new Result.Committed(), new Result.Committed()), transfer.commit(manifest()));
        }
        assertArrayEquals(archive, slow.archive());
        assertArrayEquals(archive, dr.archive());
    }

    private Transfer into(List<? extends Uploads> buckets) {
        return new Transfer(buckets, KEY, directory, deadline());
    }

    private static Manifest manifest() {
        return Snapshots.taken(CLOCK.instant(), Optional.empty(), 1);
    }

    private static Deadline deadline() {
        return new Deadline(CLOCK, CLOCK.instant().plus(Duration.ofSeconds(30)));
    }
}
