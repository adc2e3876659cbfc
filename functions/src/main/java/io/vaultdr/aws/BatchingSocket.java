package io.vaultdr.aws;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/**
 * A socket below TLS that hands full records to the kernel in batches. Java sends each record of 16 KiB by itself,
 * which costs more than encrypting it. What is held back leaves with the next short record, or before the next read. So
 * it suits only a client that writes and then reads on one thread, as {@code HttpURLConnection} does.
 */
final class BatchingSocket extends Socket {
    /** A record holds up to 16,384 bytes (RFC 8446, 5.1); Java leaves a few of them unused. */
    private static final int FULL_RECORD = 16_000;

    private static final int BATCH = 256 * 1024;

    private @Nullable BufferedOutputStream batch;

    private synchronized OutputStream batch() throws IOException {
        if (batch == null) {
            batch = new BufferedOutputStream(super.getOutputStream(), BATCH);
        }
        return batch;
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(batch()) {
            private boolean full;

            @Override
            public void write(byte[] record, int offset, int length) throws IOException {
                full = length >= FULL_RECORD;
                out.write(record, offset, length);
            }

            @Override
            public void flush() throws IOException {
                if (!full) {
                    out.flush();
                }
            }
        };
    }

    @Override
    public InputStream getInputStream() throws IOException {
        OutputStream held = batch();
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                held.flush();
                return in.read();
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                held.flush();
                return in.read(buffer, offset, length);
            }
        };
    }
}
