package io.vaultdr.vault;

import org.apache.hc.core5.http.MalformedChunkCodingException;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;

/**
 * Closes a stream's connection if nothing was read for too long. That frees the server if the connection stalls, and
 * also if the reader does: a snapshot that isn't read can block the server's writes.
 */
final class StallGuard extends InputStream {
    private final InputStream in;
    private final Closeable connection;
    private final Duration stall;
    private final Thread watch;
    private volatile long progress = System.nanoTime();
    private volatile boolean cut;

    StallGuard(InputStream in, Closeable connection, Duration stall) {
        this.in = in;
        this.connection = connection;
        this.stall = stall;
        this.watch = Thread.ofVirtual().name("snapshot stall guard").start(this::watch);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        int count = read(one, 0, 1);
        return count < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        try {
            int count = in.read(buffer, offset, length);
            if (cut) {
                throw stalled();
            }
            progress = System.nanoTime();
            if (count < 0) {
                watch.interrupt();
            }
            return count;
        } catch (MalformedChunkCodingException e) {
            // Its message may quote what the server sent.
            throw cut ? stalled() : new IOException("a chunk of the answer is cut off or malformed");
        } catch (IOException e) {
            throw cut ? stalled() : e;
        }
    }

    /** Closes only the connection. Closing the stream would read it to its end. */
    @Override
    public void close() throws IOException {
        watch.interrupt();
        connection.close();
    }

    private IOException stalled() {
        return new IOException("the snapshot stalled for " + stall + " and was cut");
    }

    private void watch() {
        try {
            long left = stall.toNanos();
            while (left > 0) {
                Thread.sleep(Duration.ofNanos(left));
                left = stall.toNanos() - (System.nanoTime() - progress);
            }
            cut = true;
            connection.close();
        } catch (InterruptedException e) {
            // The stream ended or was closed.
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            // The reader gets an exception in any case.
            cut = true;
        }
    }
}
