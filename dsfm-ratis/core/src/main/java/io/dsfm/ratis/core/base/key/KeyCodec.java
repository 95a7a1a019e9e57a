package io.dsfm.ratis.core.base.key;

import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes {@link KeyRecord}s in a {@link ByteLog} and in snapshot format 4. An instance is a cursor that reads ahead.
 *
 * <pre>
 * varint bodyLength, int CRC-32C of the body
 * body: key (16 bytes), long timestamp, long inputDigest, varint index, varint sequence,
 *       varint 4 * outputLength + leadingZeros, the output without up to 3 leading and 8 trailing zero bytes
 * </pre>
 *
 * The omitted zeros are usually {@code Output}'s framing. Varints are LEB128, and the rest is big endian.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: a damaged record causes {@link KeyStorageException}, because a missed key would execute a retry again.
 */
final class KeyCodec {

    private static final int VARINT_BYTES_MAX = 10;
    private static final int PREFIX_BYTES_MAX = VARINT_BYTES_MAX + Integer.BYTES;
    /** The key, the timestamp and the input's digest. */
    private static final int FIXED_BYTES = RequestKey.BYTES + 2 * Long.BYTES;

    private static final int FIELDS_BYTES_MAX = FIXED_BYTES + 3 * VARINT_BYTES_MAX;
    private static final int LEADING_ZEROS_MAX = 3;
    private static final int TRAILING_ZEROS_MAX = 8;
    /** The output's length shares a varint with the number of its omitted leading zeros. */
    private static final long LENGTH_FACTOR = LEADING_ZEROS_MAX + 1;

    private final ByteLog log;
    private final int readAheadBytes;
    /** A copy of the log from {@code windowAddress} on. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long windowAddress;
    // The offsets of the loaded record in the window. An end of 0 means that none is loaded.
    private int start;
    private int body;
    private int end;

    KeyCodec(ByteLog log, int readAheadBytes) {
        this.log = log;
        this.readAheadBytes = readAheadBytes;
    }

    static void append(ByteLog log, KeyRecord record) {
        Response first = record.first();
        byte[] output = first.output();
        int from = 0;
        int to = output.length;
        while (from < Math.min(LEADING_ZEROS_MAX, to) && output[from] == 0) {
            from++;
        }
        while (to > Math.max(from, output.length - TRAILING_ZEROS_MAX) && output[to - 1] == 0) {
            to--;
        }
        ByteBuffer body = ByteBuffer.allocate(FIELDS_BYTES_MAX + to - from);
        body.putLong(record.key().high()).putLong(record.key().low());
        body.putLong(first.timestampNanos()).putLong(first.inputDigest());
        putVarint(body, first.index());
        putVarint(body, first.sequence());
        putVarint(body, LENGTH_FACTOR * output.length + from);
        body.put(output, from, to - from);
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES_MAX);
        putVarint(prefix, body.position());
        prefix.putInt(checksum(body.array(), 0, body.position()));
        log.append(prefix.array(), 0, prefix.position());
        log.append(body.array(), 0, body.position());
    }

    /** Moves to the record at an address, and verifies it. */
    KeyCodec load(long address) {
        if (end > 0 && address == windowAddress + start) {
            return this;
        }
        end = 0;
        int offset = fill(address, PREFIX_BYTES_MAX);
        long length = varint(window.position(offset));
        int expected = window.getInt();
        int prefixBytes = window.position() - offset;
        require(length > FIXED_BYTES && length < Integer.MAX_VALUE - PREFIX_BYTES_MAX, address);
        start = fill(address, prefixBytes + (int) length);
        body = start + prefixBytes;
        require(checksum(window.array(), body, (int) length) == expected, address);
        end = body + (int) length;
        return this;
    }

    /** Makes the window include a range of the log, and returns the range's offset. */
    private int fill(long address, int length) {
        if (address < windowAddress || address + length > windowAddress + window.limit()) {
            require(length <= log.end() - address, address);
            int capacity = Math.max(length, readAheadBytes);
            int count = (int) Math.min(capacity, log.end() - address);
            window = (window.capacity() == capacity ? window : ByteBuffer.allocate(capacity)).limit(0);
            log.read(address, window.array(), count);
            window.limit(count);
            windowAddress = address;
        }
        return (int) (address - windowAddress);
    }

    /** Forgets the bytes that were read ahead. */
    void onTruncated() {
        window.limit(0);
        end = 0;
    }

    long nextAddress() {
        return windowAddress + end;
    }

    RequestKey key() {
        return new RequestKey(window.getLong(body), window.getLong(body + Long.BYTES));
    }

    long timestampNanos() {
        return window.getLong(body + RequestKey.BYTES);
    }

    KeyRecord decode() {
        long inputDigest = window.position(body + FIXED_BYTES - Long.BYTES).getLong();
        long index = varint(window);
        long sequence = varint(window);
        long shape = varint(window);
        byte[] output = new byte[(int) (shape / LENGTH_FACTOR)];
        window.get(output, (int) (shape % LENGTH_FACTOR), end - window.position());
        return new KeyRecord(
                key(), new Response(0, index, sequence, timestampNanos(), inputDigest, Digest64.of(output), output));
    }

    void copyTo(OutputStream out) throws IOException {
        out.write(window.array(), start, end - start);
    }

    private static void require(boolean isIntact, long address) {
        if (!isIntact) {
            throw new KeyStorageException("corrupt record of an idempotency key: address=" + address);
        }
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    private static void putVarint(ByteBuffer out, long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0, next = -1; next < 0 && shift < Long.SIZE; shift += 7) {
            next = in.get();
            value |= (next & 0x7fL) << shift;
        }
        return value;
    }
}
