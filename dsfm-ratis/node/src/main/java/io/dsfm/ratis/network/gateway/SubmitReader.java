package io.dsfm.ratis.network.gateway;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.dsfm.ratis.wire.Envelopes;
import io.dsfm.ratis.wire.FieldReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/**
 * A flyweight over an encoded {@link SubmitBatch}. It exposes one {@link Submit} at a time without creating it.
 *
 * <p>It reads only what clients ordinarily send. A frame with anything else, such as an unknown field, goes through the
 * generated parser and {@link #of}, so the generated code alone decides what is malformed.
 *
 * <p>Threading: one thread. The reader borrows its buffer and never modifies it.
 */
public final class SubmitReader {

    private static final int SUBMIT = ClientFrame.SUBMIT_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int REQUESTS = SubmitBatch.REQUESTS_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int CLIENT_ID = Submit.CLIENT_ID_FIELD_NUMBER << 3;
    private static final int SESSION_ID = Submit.SESSION_ID_FIELD_NUMBER << 3;
    private static final int REQUEST_NUMBER = Submit.REQUEST_NUMBER_FIELD_NUMBER << 3;
    private static final int ACKNOWLEDGED_THROUGH = Submit.ACKNOWLEDGED_THROUGH_FIELD_NUMBER << 3;
    private static final int INPUT = Submit.INPUT_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int SKIP = Submit.SKIP_FIELD_NUMBER << 3;
    private static final int RELEASE = Submit.RELEASE_FIELD_NUMBER << 3;
    private static final int KEY = Submit.IDEMPOTENCY_KEY_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int KEY_OWNER = Submit.KEY_OWNER_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int TIMED = Submit.TIMED_FIELD_NUMBER << 3;
    private static final int VOUCHER = Submit.VOUCHER_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;

    private final FieldReader fields = new FieldReader();
    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private int end;
    /** Where the current request starts, including its tag and length. */
    private int start;
    /** Set at text that is not ASCII, and that therefore may not be valid UTF-8. */
    private boolean hasUncheckedText;

    private long clientId;
    private long sessionId;
    private long requestNumber;
    private long acknowledgedThrough;
    private int inputOffset;
    private int inputBytes;
    private boolean skip;
    private boolean isTimed;
    private int release;
    private int keyOffset;
    private int keyBytes;
    private int keyOwnerOffset;
    private int keyOwnerBytes;
    private int voucherOffset;
    private int voucherBytes;

    SubmitReader() {}

    /** Returns a reader that is positioned before the first request of a parsed batch. */
    static SubmitReader of(SubmitBatch batch) {
        SubmitBatch.Builder known = SubmitBatch.newBuilder();
        for (Submit request : batch.getRequestsList()) {
            known.addRequests(request.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()));
        }
        byte[] bytes = known.build().toByteArray();
        SubmitReader reader = new SubmitReader();
        reader.wrap(Unpooled.wrappedBuffer(bytes), 0, bytes.length);
        return reader;
    }

    /** Moves to before the first request of a batch that is known to be readable. */
    void wrap(ByteBuf batch, int offset, int length) {
        in = batch;
        fields.wrap(batch, offset);
        end = offset + length;
        hasUncheckedText = false;
    }

    /**
     * Moves to before the first request of a {@link ClientFrame}, or returns false if the frame is not an ordinary batch.
     * The whole frame is checked first, because no request of a malformed frame may take effect.
     */
    boolean tryWrapFrame(ByteBuf frame, int offset, int length) {
        wrap(frame, offset, length);
        if (length == 0 || in.getByte(offset) != SUBMIT) {
            return false;
        }
        fields.seek(offset + 1);
        try {
            if (fields.contentEnd(end) != end) {
                return false;
            }
            int first = fields.position();
            while (next()) {
                // reading a request checks it
            }
            fields.seek(first);
            return !hasUncheckedText;
        } catch (FieldReader.UnusualEncoding e) {
            return false;
        }
    }

    /** Moves to the next request, or returns false at the end of the batch. */
    public boolean next() {
        if (fields.position() == end) {
            return false;
        }
        start = fields.position();
        if (fields.tag(end) != REQUESTS) {
            throw new FieldReader.UnusualEncoding(start);
        }
        readRequest(fields.contentEnd(end));
        return true;
    }

    private void readRequest(int limit) {
        clientId = 0;
        sessionId = 0;
        requestNumber = 0;
        acknowledgedThrough = 0;
        inputBytes = 0;
        skip = false;
        isTimed = false;
        release = 0;
        keyBytes = 0;
        keyOwnerBytes = 0;
        voucherBytes = 0;
        while (fields.position() < limit) {
            switch (fields.tag(limit)) {
                case CLIENT_ID -> clientId = fields.varint(limit);
                case SESSION_ID -> sessionId = fields.varint(limit);
                case REQUEST_NUMBER -> requestNumber = fields.varint(limit);
                case ACKNOWLEDGED_THROUGH -> acknowledgedThrough = fields.varint(limit);
                case INPUT -> {
                    inputBytes = readLength(limit);
                    inputOffset = skipBytes(inputBytes);
                }
                case SKIP -> skip = fields.varint(limit) != 0;
                case TIMED -> isTimed = fields.varint(limit) != 0;
                case RELEASE -> release = (int) fields.varint(limit);
                case KEY -> {
                    keyBytes = readLength(limit);
                    keyOffset = skipText(keyBytes);
                }
                case KEY_OWNER -> {
                    keyOwnerBytes = readLength(limit);
                    keyOwnerOffset = skipText(keyOwnerBytes);
                }
                case VOUCHER -> {
                    voucherBytes = readLength(limit);
                    voucherOffset = skipText(voucherBytes);
                }
                default -> throw new FieldReader.UnusualEncoding(fields.position());
            }
        }
    }

    /** Reads the length of a value that must end at or before {@code limit}. */
    private int readLength(int limit) {
        int valueEnd = fields.contentEnd(limit);
        return valueEnd - fields.position();
    }

    /** Returns where the skipped bytes start. */
    private int skipBytes(int length) {
        int offset = fields.position();
        fields.seek(offset + length);
        return offset;
    }

    /** Returns where the skipped text starts. */
    private int skipText(int length) {
        int offset = skipBytes(length);
        hasUncheckedText |= length > 0 && !ByteBufUtil.isText(in, offset, length, US_ASCII);
        return offset;
    }

    /** Returns the encoded size of the current request and all that follow it. */
    int remainingBytes() {
        return end - start;
    }

    /** Appends the current request to another encoded batch. */
    void copyTo(ByteBuf batch) {
        batch.writeBytes(in, start, fields.position() - start);
    }

    public long clientId() {
        return clientId;
    }

    public long sessionId() {
        return sessionId;
    }

    public long requestNumber() {
        return requestNumber;
    }

    public long acknowledgedThrough() {
        return acknowledgedThrough;
    }

    public int inputBytes() {
        return inputBytes;
    }

    public void copyInput(byte[] target, int offset) {
        if (inputBytes > 0) {
            in.getBytes(inputOffset, target, offset, inputBytes);
        }
    }

    public boolean skip() {
        return skip;
    }

    boolean isTimed() {
        return isTimed;
    }

    /** Returns the number of the requested {@link io.dsfm.ratis.proto.ReleaseLevel}, which may be an unknown one. */
    public int release() {
        return release;
    }

    /** Whether the request has an idempotency key that applies. A skipped request's key does not. */
    public boolean hasKey() {
        return keyBytes > 0 && !skip;
    }

    public String idempotencyKey() {
        return keyBytes == 0 ? "" : in.toString(keyOffset, keyBytes, UTF_8);
    }

    public String keyOwner() {
        return keyOwnerBytes == 0 ? "" : in.toString(keyOwnerOffset, keyOwnerBytes, UTF_8);
    }

    public boolean hasVoucher() {
        return voucherBytes > 0;
    }

    public String voucher() {
        return voucherBytes == 0 ? "" : in.toString(voucherOffset, voucherBytes, UTF_8);
    }

    /** Whether the input, if it is a service's, has a reserved name. */
    boolean hasReservedName() {
        return Envelopes.isReserved(in, inputOffset, inputOffset + inputBytes);
    }

    ByteBuffer input() {
        return in.nioBuffer(inputBytes == 0 ? start : inputOffset, inputBytes);
    }
}
