package io.dsfm.sample.matching.disconnect;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A trader's promise to send the next heartbeat within an interval. It is encoded as the code and a big-endian int.
 *
 * @param intervalMillis 0 switches cancel-on-disconnect off
 */
record Heartbeat(int intervalMillis) {

    /** No command or reply of the engine starts with it. */
    static final byte CODE = 0x48;

    private static final int SIZE_BYTES = 5;

    /** The reply, which is encoded as the heartbeat's code and its own. */
    enum Status {
        /** The trader was not being watched. If it has sent heartbeats before, its orders were cancelled. */
        STARTED(1),
        /** The heartbeat came in time. */
        RENEWED(2),
        /** The trader is no longer watched, and its orders stay. */
        STOPPED(3),
        /** The heartbeat has no effect, because the trader's orders are being cancelled or too many traders are watched. */
        REJECTED(4);

        private final byte code;

        Status(int code) {
            this.code = (byte) code;
        }

        byte[] encode() {
            return new byte[] {CODE, code};
        }
    }

    /** Returns null for any other input. Does not change the buffer's position. */
    static @Nullable Heartbeat decode(ByteBuffer input) {
        if (input.remaining() != SIZE_BYTES || input.get(input.position()) != CODE) {
            return null;
        }
        int intervalMillis = input.getInt(input.position() + 1);
        return intervalMillis < 0 ? null : new Heartbeat(intervalMillis);
    }

    byte[] encode() {
        return ByteBuffer.allocate(SIZE_BYTES).put(CODE).putInt(intervalMillis).array();
    }
}
