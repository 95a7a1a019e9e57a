package io.dsfm.ratis.core.base.replica;

import io.dsfm.statemachine.internal.EventCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Decodes the format that {@link Output} writes.
 *
 * <p>Threading: one thread. The bytes are not copied.
 */
public final class OutputReader {

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final ByteBuffer replyBytes;
    private final ByteBuffer rest;
    private final int eventCount;

    public OutputReader(byte[] encoded) {
        rest = ByteBuffer.wrap(encoded);
        replyBytes = nextPayload();
        eventCount = rest.getInt();
    }

    /** Returns the length of the prefix that holds the reply and the events, without the timer operations. */
    public static int resultBytes(byte[] encoded) {
        return resultBytes(encoded, 0);
    }

    /** Like {@link #resultBytes(byte[])}, for an output that starts at {@code offset}. */
    public static int resultBytes(byte[] encoded, int offset) {
        int at = offset + 4 + (int) INTS.get(encoded, offset);
        int events = (int) INTS.get(encoded, at);
        at += 4;
        for (int i = 0; i < events; i++) {
            at += 8 + (int) INTS.get(encoded, at + 4);
        }
        return at - offset;
    }

    /** Returns the reply, which is empty for a timer. */
    public ByteBuffer reply() {
        return replyBytes;
    }

    public int eventCount() {
        return eventCount;
    }

    /** Passes the next event to {@code reader}. Call it {@link #eventCount()} times. */
    public void nextEvent(EventReader reader) {
        int tag = rest.getInt();
        reader.onEvent(tag, nextPayload());
    }

    private ByteBuffer nextPayload() {
        int length = rest.getInt();
        ByteBuffer payload = rest.slice(rest.position(), length);
        rest.position(rest.position() + length);
        return payload;
    }

    /** Passes the timer operations to {@code reader} in order. Call it once, after the last event. */
    public void timers(Output.Timers reader) {
        for (int left = rest.getInt(); left > 0; left--) {
            if (rest.get() == Output.SCHEDULE) {
                reader.schedule(rest.getLong(), rest.getLong());
            } else {
                reader.cancel(rest.getLong());
            }
        }
    }

    /** Returns the bytes that follow the output. Call it after {@link #timers}. */
    public ByteBuffer trailer() {
        return rest;
    }

    @FunctionalInterface
    public interface EventReader {
        /** Receives an event for {@link EventCodec}. Without an audience, these are its type and its payload. */
        void onEvent(int tag, ByteBuffer body);
    }
}
