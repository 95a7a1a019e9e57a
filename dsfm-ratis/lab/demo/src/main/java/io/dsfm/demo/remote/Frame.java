package io.dsfm.demo.remote;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One message on the pipe to or from a client process. The encoding is a four-byte length, followed by the kind's code,
 * the number and the payload.
 *
 * @param number a request number or a sequence, depending on the kind
 * @param payload must not be modified
 */
record Frame(Kind kind, long number, byte[] payload) {

    static final int LENGTH_BYTES = Integer.BYTES;
    static final byte[] NOTHING = {};

    private static final int HEADER_BYTES = Byte.BYTES + Long.BYTES;
    /** Larger than any input or result of the engine. */
    private static final int MAX_BYTES = 16 << 20;

    enum Kind {
        /**
         * To the client, first: resume at this sequence. The payload is the number of outstanding inputs that follow.
         */
        RESUME(1),
        /** To the client: submit this input under this request number. */
        SUBMIT(2),
        /** From the client: it has resumed, and all inputs up to this request number were already executed. */
        RESUMED(3),
        /** From the client: the result of this request was released. */
        RELEASED(4),
        /** From the client: the result of this request is final. */
        SETTLED(5),
        /** From the client: this request failed. The payload is the reason. */
        FAILED(6);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }
    }

    Frame(Kind kind, long number) {
        this(kind, number, NOTHING);
    }

    byte[] encode() {
        return ByteBuffer.allocate(LENGTH_BYTES + HEADER_BYTES + payload.length)
                .putInt(HEADER_BYTES + payload.length)
                .put(kind.code)
                .putLong(number)
                .put(payload)
                .array();
    }

    /**
     * Blocks for the next frame, and returns null at the end of the stream. A truncated last frame is discarded,
     * because its writer was killed.
     *
     * @throws IllegalArgumentException on stray output in the pipe, after which the stream is unusable
     */
    static @Nullable Frame read(InputStream pipe) throws IOException {
        byte[] prefix = pipe.readNBytes(LENGTH_BYTES);
        if (prefix.length < LENGTH_BYTES) {
            return null;
        }
        int length = ByteBuffer.wrap(prefix).getInt();
        if (length < HEADER_BYTES || length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "not a frame: length=" + length + ", accepted: " + HEADER_BYTES + " to " + MAX_BYTES);
        }
        byte[] rest = pipe.readNBytes(length);
        if (rest.length < length) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(rest);
        Kind kind = kind(in.get());
        return new Frame(kind, in.getLong(), Arrays.copyOfRange(rest, HEADER_BYTES, rest.length));
    }

    private static Kind kind(byte code) {
        for (Kind kind : Kind.values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new IllegalArgumentException("not a frame: kind=" + code);
    }
}
