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
import io.dsfm.ratis.wire.FieldTable;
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
    private static final int INPUT = Submit.INPUT_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int KEY = Submit.IDEMPOTENCY_KEY_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int KEY_OWNER = Submit.KEY_OWNER_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int VOUCHER = Submit.VOUCHER_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;

    /** The voucher's field number is too high for a column. */
    private static final int VOUCHER_COLUMN = FieldTable.COLUMNS - 1;

    /** A bit for the number of each varint field. */
    private static final int NUMBERS = 1 << Submit.CLIENT_ID_FIELD_NUMBER
            | 1 << Submit.SESSION_ID_FIELD_NUMBER
            | 1 << Submit.REQUEST_NUMBER_FIELD_NUMBER
            | 1 << Submit.ACKNOWLEDGED_THROUGH_FIELD_NUMBER
            | 1 << Submit.SKIP_FIELD_NUMBER
            | 1 << Submit.RELEASE_FIELD_NUMBER
            | 1 << Submit.TIMED_FIELD_NUMBER
            | 1 << Submit.RESENT_FIELD_NUMBER;

    private final FieldReader fields = new FieldReader();
    /** A request's range includes its tag and length. Its fields' offsets are relative to it, so that it can be moved. */
    private final FieldTable table = new FieldTable();

    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private int end;
    /** Set at text that is not ASCII, and that therefore may not be valid UTF-8. */
    private boolean hasUncheckedText;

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
    private void wrap(ByteBuf batch, int offset, int length) {
        table.clear();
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
            if (fields.contentEnd(end) == end && check()) {
                return true;
            }
        } catch (FieldReader.UnusualEncoding e) {
            // the generated parser decides
        }
        clear();
        return false;
    }

    private boolean check() {
        int first = fields.position();
        decode();
        if (fields.position() < end) { // too many requests to keep, so they are decoded twice
            while (fields.position() < end) {
                decode();
            }
            table.clear();
            fields.seek(first);
        }
        return !hasUncheckedText;
    }

    /** Moves to the next request, or returns false at the end of the batch. */
    public boolean next() {
        if (table.next()) {
            return true;
        }
        if (fields.position() < end) {
            decode();
        }
        return table.next();
    }

    /** Replaces the table's rows with the next requests. */
    private void decode() {
        table.clear();
        while (fields.position() < end && !table.isFull()) {
            readRequest();
        }
    }

    private void readRequest() {
        int start = fields.position();
        if (fields.tag(end) != REQUESTS) {
            throw new FieldReader.UnusualEncoding(start);
        }
        int limit = fields.contentEnd(end);
        table.addRow();
        table.setRange(FieldTable.MESSAGE, start, limit - start);
        while (fields.position() < limit) {
            fields.readNumbers(NUMBERS, table, limit);
            if (fields.position() < limit) {
                readField(start, limit);
            }
        }
    }

    private void readField(int start, int limit) {
        int tag = fields.tag(limit);
        int field = tag >>> 3;
        if (tag == INPUT || tag == KEY || tag == KEY_OWNER || tag == VOUCHER) {
            int valueEnd = fields.contentEnd(limit);
            int offset = fields.position();
            int length = valueEnd - offset;
            table.setRange(tag == VOUCHER ? VOUCHER_COLUMN : field, offset - start, length);
            hasUncheckedText |= tag != INPUT && length > 0 && !ByteBufUtil.isText(in, offset, length, US_ASCII);
            fields.seek(valueEnd);
        } else if (FieldReader.isVarint(tag) && field < FieldTable.COLUMNS && (NUMBERS & (1 << field)) != 0) {
            table.setNumber(field, fields.varint(limit));
        } else {
            throw new FieldReader.UnusualEncoding(fields.position());
        }
    }

    /** Adds another reader's current request, whose bytes the caller copies to {@code offset} of its own buffer. */
    void add(SubmitReader request, int offset) {
        table.addRow(request.table);
        table.setRange(FieldTable.MESSAGE, offset, request.sizeBytes());
    }

    /** Moves to before the first {@linkplain #add added} request. */
    void rewind(ByteBuf copies) {
        in = copies;
        table.rewind();
    }

    /** Drops all requests, and gives up their memory. */
    void clear() {
        wrap(Unpooled.EMPTY_BUFFER, 0, 0);
    }

    ByteBuf buffer() {
        return in;
    }

    /** Returns where the current request starts in the {@link #buffer}. */
    int start() {
        return table.offset(FieldTable.MESSAGE);
    }

    int sizeBytes() {
        return table.length(FieldTable.MESSAGE);
    }

    /** Returns the encoded size of the current request and all that follow it. */
    int remainingBytes() {
        return end - start();
    }

    public long clientId() {
        return table.number(Submit.CLIENT_ID_FIELD_NUMBER);
    }

    public long sessionId() {
        return table.number(Submit.SESSION_ID_FIELD_NUMBER);
    }

    public long requestNumber() {
        return table.number(Submit.REQUEST_NUMBER_FIELD_NUMBER);
    }

    public long acknowledgedThrough() {
        return table.number(Submit.ACKNOWLEDGED_THROUGH_FIELD_NUMBER);
    }

    public int inputBytes() {
        return table.length(Submit.INPUT_FIELD_NUMBER);
    }

    public void copyInput(byte[] target, int offset) {
        if (inputBytes() > 0) {
            in.getBytes(inputOffset(), target, offset, inputBytes());
        }
    }

    public boolean skip() {
        return table.number(Submit.SKIP_FIELD_NUMBER) != 0;
    }

    /** Whether the request is neither a skip, nor a resend of one that may be in the log. */
    public boolean isNewCall() {
        return !skip() && !isResent();
    }

    boolean isResent() {
        return table.number(Submit.RESENT_FIELD_NUMBER) != 0;
    }

    boolean isTimed() {
        return table.number(Submit.TIMED_FIELD_NUMBER) != 0;
    }

    /** Returns the number of the requested {@link io.dsfm.ratis.proto.ReleaseLevel}, which may be an unknown one. */
    public int release() {
        return (int) table.number(Submit.RELEASE_FIELD_NUMBER);
    }

    /** Whether the request has an idempotency key that applies. A skipped request's key does not. */
    public boolean hasKey() {
        return table.length(Submit.IDEMPOTENCY_KEY_FIELD_NUMBER) > 0 && !skip();
    }

    public String idempotencyKey() {
        return text(Submit.IDEMPOTENCY_KEY_FIELD_NUMBER);
    }

    public String keyOwner() {
        return text(Submit.KEY_OWNER_FIELD_NUMBER);
    }

    public boolean hasVoucher() {
        return table.length(VOUCHER_COLUMN) > 0;
    }

    public String voucher() {
        return text(VOUCHER_COLUMN);
    }

    /** Whether the input, if it is a service's, has a reserved name. */
    boolean hasReservedName() {
        return Envelopes.isReserved(in, inputOffset(), inputOffset() + inputBytes());
    }

    ByteBuffer input() {
        return in.nioBuffer(inputOffset(), inputBytes());
    }

    private int inputOffset() {
        return start() + table.offset(Submit.INPUT_FIELD_NUMBER);
    }

    private String text(int field) {
        int length = table.length(field);
        return length == 0 ? "" : in.toString(start() + table.offset(field), length, UTF_8);
    }
}
