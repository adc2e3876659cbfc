package io.vaultdr.snapshot;

import io.vaultdr.snapshot.Archive.Reason;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** The gzip layer of the check; {@link TarCheck} checks the tar inside it. */
final class ArchiveCheck {
    private static final int BUFFER = 128 * 1024;
    private static final int HEADER = 10;

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER];
    private final TarCheck tar = new TarCheck();
    private final CRC32 crc = new CRC32();
    private int position;
    private int end;
    private long unpacked;
    private long offset;

    ArchiveCheck(InputStream in) {
        this.in = in;
    }

    /**
     * Reads to the end or to the first thing that is wrong.
     *
     * @param sha256 the hash of the archive; asked for at its end
     */
    Archive run(Supplier<String> sha256) throws IOException {
        try (Inflater inflater = new Inflater(true)) {
            header();
            deflate(inflater);
            trailer();
            return tar.conclude(offset, sha256.get(), unpacked);
        } catch (BadArchiveException e) {
            return new Archive.Bad(e.reason(), offset, e.detail());
        }
    }

    private void header() throws IOException, BadArchiveException {
        int[] header = new int[HEADER];
        for (int i = 0; i < HEADER; i++) {
            header[i] = next("the gzip header");
            if ((i == 0 && header[0] != 0x1f) || (i == 1 && header[1] != 0x8b)) {
                throw new BadArchiveException(Reason.NOT_GZIP, "expected a file that begins with the bytes 1f 8b");
            }
        }
        if (header[2] != 8 || header[3] != 0) {
            throw new BadArchiveException(Reason.GZIP_HEADER,
                    "method %d, flags %d; servers write method 8, flags 0".formatted(header[2], header[3]));
        }
    }

    private void deflate(Inflater inflater) throws IOException, BadArchiveException {
        byte[] out = new byte[BUFFER];
        while (!inflater.finished()) {
            if (inflater.needsInput()) {
                if (!available()) {
                    throw truncated("the compressed data");
                }
                inflater.setInput(buffer, position, end - position);
            }
            int before = inflater.getRemaining();
            int count;
            try {
                count = inflater.inflate(out);
            } catch (DataFormatException e) {
                offset += before - inflater.getRemaining();
                throw new BadArchiveException(Reason.DEFLATE,
                        "the compressed data can't be unpacked: " + e.getMessage());
            }
            position += before - inflater.getRemaining();
            offset += before - inflater.getRemaining();
            crc.update(out, 0, count);
            unpacked += count;
            tar.accept(out, count);
            if (count == 0 && !inflater.needsInput() && !inflater.finished()) {
                throw new BadArchiveException(Reason.DEFLATE, "the compressed data asks for a dictionary");
            }
        }
        tar.end();
    }

    private void trailer() throws IOException, BadArchiveException {
        long checksum = littleEndian();
        long length = littleEndian();
        if (checksum != crc.getValue()) {
            throw new BadArchiveException(Reason.GZIP_CHECKSUM,
                    "CRC-32 of the content is %08x, the trailer says %08x".formatted(crc.getValue(), checksum));
        }
        if (length != (unpacked & 0xffffffffL)) {
            throw new BadArchiveException(Reason.GZIP_LENGTH,
                    "%d bytes of content, the trailer says %d (modulo 2^32)".formatted(unpacked, length));
        }
        if (available()) {
            int first = buffer[position++] & 0xff;
            boolean member = first == 0x1f && available() && (buffer[position] & 0xff) == 0x8b;
            throw new BadArchiveException(member ? Reason.SECOND_GZIP_MEMBER : Reason.TRAILING_BYTES,
                    (member ? "a second gzip member" : "something") + " follows the end of the archive at " + offset);
        }
    }

    private long littleEndian() throws IOException, BadArchiveException {
        long value = 0;
        for (int shift = 0; shift < 32; shift += 8) {
            value |= (long) next("the gzip trailer") << shift;
        }
        return value;
    }

    private int next(String where) throws IOException, BadArchiveException {
        if (!available()) {
            throw truncated(where);
        }
        offset++;
        return buffer[position++] & 0xff;
    }

    /** Whether there is another byte; reads the next ones if the buffer is used up. */
    private boolean available() throws IOException {
        if (position == end) {
            position = 0;
            end = in.readNBytes(buffer, 0, BUFFER);
        }
        return position < end;
    }

    private BadArchiveException truncated(String where) {
        return new BadArchiveException(Reason.TRUNCATED, "ends after " + offset + " bytes, in " + where);
    }
}
