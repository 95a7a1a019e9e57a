package io.dsfm.ratis.core.base.key;

import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An idempotency key and the response to its first request. {@link KeyCodec} defines its compact encoding.
 *
 * <p>Digests and snapshot format 3 use a fixed header, big endian: key (16 bytes), input digest (8), index (8), sequence
 * (8), timestamp (8), output digest (8), output length (4). In the snapshot, the output follows.
 */
public record KeyRecord(RequestKey key, Response first) {

    private static final int HEADER_BYTES = 60;

    /** Records that an operator has skipped the key's first request, which therefore has no sequence and no output. */
    public static KeyRecord ofSkipped(RequestKey key, long index, long timestampNanos, long inputDigest) {
        byte[] output = {};
        return new KeyRecord(key, new Response(0, index, 0, timestampNanos, inputDigest, Digest64.of(output), output));
    }

    static KeyRecord readFixed(DataInputStream in) throws IOException {
        RequestKey key = new RequestKey(in.readLong(), in.readLong());
        long inputDigest = in.readLong();
        long index = in.readLong();
        long sequence = in.readLong();
        long timestampNanos = in.readLong();
        long outputDigest = in.readLong();
        int length = in.readInt();
        // readNBytes allocates only as much as it reads, so a corrupt length is harmless.
        byte[] output = in.readNBytes(Math.max(length, 0));
        if (output.length != length || Digest64.of(output) != outputDigest) {
            throw new IOException("corrupt result of an idempotency key: sequence=" + sequence + ", bytes="
                    + output.length + ", expected=" + length);
        }
        return new KeyRecord(key, new Response(0, index, sequence, timestampNanos, inputDigest, outputDigest, output));
    }

    void writeFixed(OutputStream out) throws IOException {
        out.write(header());
        out.write(first.output());
    }

    long digest() {
        return Digest64.of(header());
    }

    private byte[] header() {
        ByteBuffer fields = ByteBuffer.allocate(HEADER_BYTES);
        fields.putLong(key.high()).putLong(key.low()).putLong(first.inputDigest());
        fields.putLong(first.index()).putLong(first.sequence()).putLong(first.timestampNanos());
        fields.putLong(first.outputDigest()).putInt(first.output().length);
        return fields.array();
    }
}
