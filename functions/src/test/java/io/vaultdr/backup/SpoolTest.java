package io.vaultdr.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

@Timeout(60)
class SpoolTest {
    private static final Clock CLOCK = Clock.systemUTC();
    private static final int PARTS = 6;

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void writesAPlaceAgainWhenAllReadersAreDoneWithIt() throws IOException {
        FileChannel file = open(Files.createFile(directory.resolve("spool")));
        try (Spool spool = new Spool(file, 2, in(60))) {
            spool.fill(numberedParts(number -> {
                assertHoldsItsNumber(spool, number);
                spool.release(number);
                spool.release(number);
            }));

// The writer takes its next place before the readers are done with the last one.
            assertEquals(3 * Spool.PART + 2 * Spool.LARGE_PART, file.size());
            assertHoldsItsNumber(spool, PARTS);
        }
    }

    @Test
    void keepsEveryPartForASlowReaderAndDoesNotWaitForIt() {
        try (Spool spool = Spool.in(directory, 2, in(60))) {
            spool.fill(numberedParts(spool::release));

            IntStream.rangeClosed(1, PARTS).forEach(number -> assertHoldsItsNumber(spool, number));
            assertEquals(Optional.empty(), spool.part(PARTS + 1));
        }
    }

    @Test
    void waitsForNoPartBeyondTheDeadline() {
        try (Spool spool = Spool.in(directory, 1, in(0))) {
            assertThrows(Failure.Terminal.class, () -> spool.part(1));
        }
    }

    @Test
    void saysWhatToRaiseIfTheDiskIsFull() throws IOException {
        try (Spool spool = new Spool(open(Path.of("/dev/full")), 1, in(60))) {
            Failure failure = assertThrows(Failure.Terminal.class,
                    () -> spool.fill(new ByteArrayInputStream(new byte[10])));

            assertTrue(failure.toString().contains("snapshots.largest"), failure::toString);
        }
    }

    /** Parts that are filled with their number. {@code written} gets each but the last when the spool asks for more. */
    private static InputStream numberedParts(IntConsumer written) {
        return new SequenceInputStream(Collections.enumeration(
                IntStream.rangeClosed(1, PARTS).mapToObj(number -> new ByteArrayInputStream(content(number)) {
                    @Override
                    public void close() {
                        if (number < PARTS) {
                            written.accept(number);
                        }
                    }
                }).toList()));
    }

    private static byte[] content(int number) {
        byte[] bytes = new byte[number <= 3 ? Spool.PART : number < PARTS ? Spool.LARGE_PART : 10];
        Arrays.fill(bytes, (byte) number);
        return bytes;
    }

    private static void assertHoldsItsNumber(Spool spool, int number) {
        byte[] held = assertDoesNotThrow(() -> spool.part(number).orElseThrow().source().get().readAllBytes());
        assertEquals(-1, Arrays.mismatch(content(number), held), "part " + number);
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static Deadline in(int seconds) {
        return new Deadline(CLOCK, CLOCK.instant().plusSeconds(seconds));
    }
}
