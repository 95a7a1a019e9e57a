package io.dsfm.ratis.client;

import static com.google.protobuf.CodedOutputStream.computeBoolSize;
import static com.google.protobuf.CodedOutputStream.computeByteArraySize;
import static com.google.protobuf.CodedOutputStream.computeStringSize;
import static com.google.protobuf.CodedOutputStream.computeTagSize;
import static com.google.protobuf.CodedOutputStream.computeUInt32SizeNoTag;
import static com.google.protobuf.CodedOutputStream.computeUInt64Size;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of requests, and its encoding as a {@link ClientFrame}. The bytes are those that the generated classes would
 * write, but no message is created. One instance is reused for all batches of a session.
 *
 * <p>Threading: single-threaded. The requests must not change between {@link #tryAdd} and {@link #writeTo}.
 */
final class SubmitFrame {

    private static final int BATCH_REQUESTS = 1_024;
    private static final int BATCH_BYTES = 64 << 10;
    /** Encoding into an array and copying it is cheaper than writing single bytes to direct memory. */
    private static final int CHUNK_BYTES = 1_024;

    private final long clientId;
    private final List<Request> requests = new ArrayList<>();
    private long sessionId;
    private long acknowledgedThrough;
    /** The size of the {@link SubmitBatch}. */
    private int batchBytes;

    SubmitFrame(long clientId) {
        this.clientId = clientId;
    }

    void reset(long newSessionId, long newAcknowledgedThrough) {
        sessionId = newSessionId;
        acknowledgedThrough = newAcknowledgedThrough;
        requests.clear();
        batchBytes = 0;
    }

    /** Adds a numbered request, unless the batch is full. The first always fits. A failed or withdrawn request becomes a skip. */
    boolean tryAdd(Request request) {
        int bytes = nestedBytes(SubmitBatch.REQUESTS_FIELD_NUMBER, submitBytes(request));
        if (!requests.isEmpty() && (bytes > BATCH_BYTES - batchBytes || requests.size() == BATCH_REQUESTS)) {
            return false;
        }
        requests.add(request);
        batchBytes += bytes;
        return true;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** The size of the frame, including its length prefix. */
    int sizeBytes() {
        return WireProtocol.LENGTH_BYTES + nestedBytes(ClientFrame.SUBMIT_FIELD_NUMBER, batchBytes);
    }

    /** Appends the frame to a buffer that has room for {@link #sizeBytes}. */
    void writeTo(ByteBuf buffer) throws IOException {
        int messageBytes = sizeBytes() - WireProtocol.LENGTH_BYTES;
        buffer.writeInt(messageBytes);
        CodedOutputStream out =
                CodedOutputStream.newInstance(new ByteBufOutputStream(buffer), Math.min(messageBytes, CHUNK_BYTES));
        startNested(out, ClientFrame.SUBMIT_FIELD_NUMBER, batchBytes);
        for (Request request : requests) {
            startNested(out, SubmitBatch.REQUESTS_FIELD_NUMBER, submitBytes(request));
            writeSubmit(out, request);
        }
        out.flush();
        if (out.getTotalBytesWritten() != messageBytes) {
            throw new IllegalStateException("batch changed before it was encoded: expectedBytes=" + messageBytes
                    + ", writtenBytes=" + out.getTotalBytesWritten());
        }
    }

    private int submitBytes(Request request) {
        int bytes = numberBytes(Submit.CLIENT_ID_FIELD_NUMBER, clientId)
                + numberBytes(Submit.SESSION_ID_FIELD_NUMBER, sessionId)
                + numberBytes(Submit.REQUEST_NUMBER_FIELD_NUMBER, request.requestNumber)
                + numberBytes(Submit.ACKNOWLEDGED_THROUGH_FIELD_NUMBER, acknowledgedThrough)
                + numberBytes(
                        Submit.RELEASE_FIELD_NUMBER, request.release.level().getNumber());
        byte[] input = request.inputToSend();
        if (input == null) {
            return bytes + computeBoolSize(Submit.SKIP_FIELD_NUMBER, true);
        }
        return bytes
                + (input.length == 0 ? 0 : computeByteArraySize(Submit.INPUT_FIELD_NUMBER, input))
                + textBytes(Submit.IDEMPOTENCY_KEY_FIELD_NUMBER, request.key)
                + textBytes(Submit.KEY_OWNER_FIELD_NUMBER, request.caller)
                + numberBytes(Submit.TIMED_FIELD_NUMBER, request.timings == null ? 0 : 1)
                + numberBytes(Submit.RESENT_FIELD_NUMBER, request.mayBeInLog ? 1 : 0)
                + textBytes(Submit.VOUCHER_FIELD_NUMBER, request.voucher);
    }

    private void writeSubmit(CodedOutputStream out, Request request) throws IOException {
        writeNumber(out, Submit.CLIENT_ID_FIELD_NUMBER, clientId);
        writeNumber(out, Submit.SESSION_ID_FIELD_NUMBER, sessionId);
        writeNumber(out, Submit.REQUEST_NUMBER_FIELD_NUMBER, request.requestNumber);
        writeNumber(out, Submit.ACKNOWLEDGED_THROUGH_FIELD_NUMBER, acknowledgedThrough);
        byte[] input = request.inputToSend();
        if (input == null) {
            out.writeBool(Submit.SKIP_FIELD_NUMBER, true);
        } else if (input.length > 0) {
            out.writeByteArray(Submit.INPUT_FIELD_NUMBER, input);
        }
        writeNumber(out, Submit.RELEASE_FIELD_NUMBER, request.release.level().getNumber());
        if (input != null) {
            writeText(out, Submit.IDEMPOTENCY_KEY_FIELD_NUMBER, request.key);
            writeText(out, Submit.KEY_OWNER_FIELD_NUMBER, request.caller);
            writeNumber(out, Submit.TIMED_FIELD_NUMBER, request.timings == null ? 0 : 1);
            writeNumber(out, Submit.RESENT_FIELD_NUMBER, request.mayBeInLog ? 1 : 0);
            writeText(out, Submit.VOUCHER_FIELD_NUMBER, request.voucher);
        }
    }

    private static int nestedBytes(int field, int contentBytes) {
        return computeTagSize(field) + computeUInt32SizeNoTag(contentBytes) + contentBytes;
    }

    private static void startNested(CodedOutputStream out, int field, int contentBytes) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(contentBytes);
    }

    private static int numberBytes(int field, long value) {
        return value == 0 ? 0 : computeUInt64Size(field, value);
    }

    private static void writeNumber(CodedOutputStream out, int field, long value) throws IOException {
        if (value != 0) {
            out.writeUInt64(field, value);
        }
    }

    private static int textBytes(int field, String value) {
        return value.isEmpty() ? 0 : computeStringSize(field, value);
    }

    private static void writeText(CodedOutputStream out, int field, String value) throws IOException {
        if (!value.isEmpty()) {
            out.writeString(field, value);
        }
    }
}
