package io.dsfm.ratis.bench;

import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes the result of one input outside a group, with the same content that a DSFM client receives.
 *
 * <p>Format, big-endian: index, sequence and timestamp (8 bytes each); reply length (4) and reply; event count (4);
 * then each event's type (4), length (4) and payload.
 *
 * <p>Threading: one thread, which calls {@link #begin} before each input.
 */
public final class PlainResult implements Outputs {

    private byte[] reply = new byte[0];
    private int events;
    private Recipient sender = Recipient.ANONYMOUS;
    private final ByteArrayOutputStream eventBytes = new ByteArrayOutputStream(512);

    /** Discards the previous input's output. The next result has only the events that its sender may see. */
    public void begin(InputContext context) {
        sender = Recipient.senderOf(context);
        reply = new byte[0];
        events = 0;
        eventBytes.reset();
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        reply = Arrays.copyOfRange(bytes, offset, offset + length);
    }

    @Override
    public void event(int type, byte[] bytes, int offset, int length) {
        eventBytes.writeBytes(ByteBuffer.allocate(8).putInt(type).putInt(length).array());
        eventBytes.write(bytes, offset, length);
        events++;
    }

    @Override
    public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
        if (audience.includes(sender)) {
            event(type, bytes, offset, length);
        }
    }

    /** Overridden because building an audience for each event would slow the baseline. */
    @Override
    public void eventFor(String caller, long clientId, int type, byte[] bytes, int offset, int length) {
        if (sender.equals(new Recipient(caller, clientId))) {
            event(type, bytes, offset, length);
        }
    }

    @Override
    public void scheduleTimer(long timerId, long deadlineNanos) {
        throw new UnsupportedOperationException("timers are not supported outside a group: timerId=" + timerId);
    }

    @Override
    public void cancelTimer(long timerId) {
        // no timer can have been scheduled
    }

    public byte[] encode(long index, long sequence, long timestampNanos) {
        ByteBuffer out = ByteBuffer.allocate(32 + reply.length + eventBytes.size());
        out.putLong(index).putLong(sequence).putLong(timestampNanos);
        out.putInt(reply.length).put(reply);
        out.putInt(events).put(eventBytes.toByteArray());
        return out.array();
    }

    public static Result decode(long requestNumber, ByteBuffer in) {
        long index = in.getLong();
        long sequence = in.getLong();
        long timestampNanos = in.getLong();
        byte[] reply = bytes(in);
        int count = in.getInt();
        List<Result.Event> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            events.add(new Result.Event(in.getInt(), bytes(in)));
        }
        return new Result(requestNumber, index, sequence, timestampNanos, reply, events);
    }

    /** The collected output as a client would receive it. */
    Result result(long index, long sequence, long timestampNanos) {
        return decode(0, ByteBuffer.wrap(encode(index, sequence, timestampNanos)));
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }
}
