package io.dsfm.ratis.core.base.log;

import java.nio.ByteBuffer;

/**
 * An idempotency key together with its caller, as the state stores it: the first 16 bytes of the SHA-256 of both. The
 * hash has a fixed size, and one caller cannot find a key that collides with another's.
 */
public record RequestKey(long high, long low) {

    /** Encoded size in the log and in snapshots. */
    public static final int BYTES = 16;

    /** Hashes the key, a zero byte and the caller's name. A key contains no zero byte, so the encoding is unambiguous. */
    public static RequestKey of(String caller, String key) {
        ByteBuffer hash = Sha256.of(key + '\0' + caller);
        return new RequestKey(hash.getLong(), hash.getLong());
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
    }
}
