package io.dsfm.ratis.api.transport;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Refusal;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;

/**
 * Collects a request's body. Memory is reserved as bytes arrive, not as they are announced. The last piece needs no
 * reservation, because the request is handed on immediately: small calls get through even when slow ones fill the budget.
 *
 * <p>Threading: the connection's event loop.
 */
final class IncomingBody implements AutoCloseable {

    private static final byte[] EMPTY = new byte[0];

    private final Admission.Permit permit;
    private byte[] bytes = EMPTY;
    private int length;

    IncomingBody(Admission budget) {
        this.permit = Objects.requireNonNull(budget.tryAdmit(), "the budget limits only bytes");
    }

    static Refusal tooSlow(Duration limit) {
        return new Refusal(
                Status.Code.DEADLINE_EXCEEDED,
                "the request did not arrive completely in time: limitMillis=" + limit.toMillis());
    }

    /** Reserves memory that the request uses elsewhere. */
    void reserve(int sizeBytes) throws Refusal {
        permit.reserve(sizeBytes);
    }

    void append(ByteBuf piece, boolean isLast) throws Refusal {
        int end = length + piece.readableBytes();
        if (end > bytes.length) {
            int capacity = isLast ? end : Math.max(end, length + length / 2);
            if (!isLast && !permit.tryReserve(capacity - bytes.length)) {
                capacity = end; // spare room must not make a request too large
                reserve(capacity - bytes.length);
            }
            bytes = Arrays.copyOf(bytes, capacity);
        }
        piece.getBytes(piece.readerIndex(), bytes, length, end - length);
        length = end;
    }

    int length() {
        return length;
    }

    /** Returns the four bytes at an offset as an unsigned big-endian number. */
    long unsignedInt(int offset) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(offset));
    }

    /** Returns the complete body, and closes this. */
    byte[] take() {
        byte[] body = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        close();
        return body;
    }

    @Override
    public void close() {
        bytes = EMPTY;
        length = 0;
        permit.close();
    }
}
