package io.dsfm.ratis.core;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The header of one record of a {@link KeyTable}, as a reusable buffer. The output follows the header.
 *
 * <p>The layout is big endian: link (8 bytes), key (16), input digest (8), index (8), sequence (8), timestamp (8), output
 * digest (8), output length (4). The link belongs to the hash index, so snapshots and digests leave it out.
 *
 * <p>Threading: one thread.
 */
final class KeyRecord {

    static final int LINK_BYTES = 8;
    static final int HEADER_BYTES = 68;

    private static final int KEY = 8;
    private static final int INPUT_DIGEST = 24;
    private static final int INDEX = 32;
    private static final int SEQUENCE = 40;
    private static final int TIMESTAMP = 48;
    private static final int OUTPUT_DIGEST = 56;
    private static final int LENGTH = 64;

    private final byte[] bytes = new byte[HEADER_BYTES];
    private final ByteBuffer fields = ByteBuffer.wrap(bytes);

    /** Loads the header at an address. */
    KeyRecord load(ByteLog log, long address) {
        log.read(address, bytes);
        return this;
    }

    /** Sets everything but the link. */
    void set(RequestKey key, Response first) {
        fields.position(KEY).putLong(key.high()).putLong(key.low()).putLong(first.inputDigest());
        fields.putLong(first.index()).putLong(first.sequence()).putLong(first.timestampNanos());
        fields.putLong(first.outputDigest()).putInt(first.output().length);
    }

    /** Sets everything but the link from a snapshot, and returns the output. */
    byte[] readFrom(DataInputStream in) throws IOException {
        in.readFully(bytes, LINK_BYTES, HEADER_BYTES - LINK_BYTES);
        // readNBytes allocates only as much as it reads, so a corrupt length is harmless.
        byte[] output = in.readNBytes(Math.max(outputBytes(), 0));
        if (output.length != outputBytes() || Digest64.of(output) != fields.getLong(OUTPUT_DIGEST)) {
            throw new IOException("corrupt result of an idempotency key: sequence=" + fields.getLong(SEQUENCE)
                    + ", bytes=" + output.length + ", expected=" + outputBytes());
        }
        return output;
    }

    void appendTo(ByteLog log, long link, byte[] output) {
        fields.putLong(0, link);
        log.append(bytes, 0, HEADER_BYTES);
        log.append(output, 0, output.length);
    }

    /** Returns the response of the record at this address, without a request number. */
    Response response(ByteLog log, long address) {
        byte[] output = new byte[outputBytes()];
        log.read(address + HEADER_BYTES, output);
        return new Response(
                0,
                fields.getLong(INDEX),
                fields.getLong(SEQUENCE),
                timestampNanos(),
                fields.getLong(INPUT_DIGEST),
                fields.getLong(OUTPUT_DIGEST),
                output);
    }

    long link() {
        return fields.getLong(0);
    }

    long keyHigh() {
        return fields.getLong(KEY);
    }

    boolean hasKey(RequestKey key) {
        return keyHigh() == key.high() && fields.getLong(KEY + Long.BYTES) == key.low();
    }

    long timestampNanos() {
        return fields.getLong(TIMESTAMP);
    }

    /** Returns the size of the header and the output. */
    int sizeBytes() {
        return HEADER_BYTES + outputBytes();
    }

    long digest() {
        return Digest64.append(Digest64.EMPTY, bytes, LINK_BYTES, HEADER_BYTES - LINK_BYTES);
    }

    private int outputBytes() {
        return fields.getInt(LENGTH);
    }
}
