package io.dsfm.demo.check;

import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.Outputs;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The journal's encoding of a result: a header, then the outputs. Two outputs are equal if and only if their encodings
 * are.
 */
public final class ResultCodec {

    private static final int HEADER_BYTES = 4 * Long.BYTES;

    private ResultCodec() {}

    public static byte[] encode(Result result) {
        OutputBytes collected = new OutputBytes();
        collected.reply(result.reply());
        result.events().forEach(event -> collected.event(event.type(), event.payload()));
        byte[] outputs = collected.take();
        return ByteBuffer.allocate(HEADER_BYTES + outputs.length)
                .putLong(result.requestNumber())
                .putLong(result.index())
                .putLong(result.sequence())
                .putLong(result.timestampNanos())
                .put(outputs)
                .array();
    }

    /**
     * Decodes a result.
     *
     * @throws IllegalArgumentException if the bytes are not an encoded result
     */
    public static Result decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        try {
            long requestNumber = in.getLong();
            long index = in.getLong();
            long sequence = in.getLong();
            long timestampNanos = in.getLong();
            byte[] reply = bytes(in);
            List<Result.Event> events = new ArrayList<>();
            while (in.hasRemaining()) {
                events.add(new Result.Event(in.getInt(), bytes(in)));
            }
            return new Result(requestNumber, index, sequence, timestampNanos, reply, List.copyOf(events));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("not a result: sizeBytes=" + encoded.length, e);
        }
    }

    private static byte[] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    static byte[] outputs(byte[] encoded) {
        return Arrays.copyOfRange(encoded, HEADER_BYTES, encoded.length);
    }

    /** Collects a state machine's outputs in the same encoding: the reply first, then the events. */
    static final class OutputBytes implements Outputs {

        private static final int NO_REPLY = -1;

        private final ByteArrayOutputStream reply = new ByteArrayOutputStream();
        private final ByteArrayOutputStream events = new ByteArrayOutputStream();
        private int replyLength = NO_REPLY;

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            if (replyLength != NO_REPLY) {
                throw new IllegalStateException("a second reply to one input: length=" + length);
            }
            replyLength = length;
            reply.write(bytes, offset, length);
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            ByteBuffer header = ByteBuffer.allocate(2 * Integer.BYTES);
            events.writeBytes(header.putInt(type).putInt(length).array());
            events.write(bytes, offset, length);
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            throw new UnsupportedOperationException(
                    "the model does not support timers, because clients do not see them fire: timerId=" + timerId);
        }

        @Override
        public void cancelTimer(long timerId) {
            // no timer can have been scheduled
        }

        /** Returns the outputs collected since the last call. */
        byte[] take() {
            byte[] bytes = ByteBuffer.allocate(Integer.BYTES + reply.size() + events.size())
                    .putInt(replyLength)
                    .put(reply.toByteArray())
                    .put(events.toByteArray())
                    .array();
            replyLength = NO_REPLY;
            reply.reset();
            events.reset();
            return bytes;
        }
    }
}
