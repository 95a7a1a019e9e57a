package io.dsfm.ratis.raft.rpc;

import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** Writes protobuf fields to a buffer. Protobuf's own encoder allocates for each buffer and for each nested message. */
final class ProtoWriter {
    private static final int WIRE_TYPE_BITS = 3;

    private ProtoWriter() {}

    static void writeNumber(ByteBuffer out, int field, long value) {
        writeVarint(out, (long) field << WIRE_TYPE_BITS | WireFormat.WIRETYPE_VARINT);
        writeVarint(out, value);
    }

    /** Starts a field whose content of {@code sizeBytes} must follow. */
    static void writeLength(ByteBuffer out, int field, int sizeBytes) {
        writeVarint(out, (long) field << WIRE_TYPE_BITS | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        writeVarint(out, sizeBytes);
    }

    /** Writes the same bytes as the generated code. */
    static void writeEntry(ByteBuffer out, int field, LogEntryProto entry) {
        if (!isPlain(entry)) {
            writeBytes(out, field, entry.toByteString());
            return;
        }
        StateMachineLogEntryProto body = entry.getStateMachineLogEntry();
        writeLength(out, field, entry.getSerializedSize());
        writeNumber(out, LogEntryProto.TERM_FIELD_NUMBER, entry.getTerm());
        writeNumber(out, LogEntryProto.INDEX_FIELD_NUMBER, entry.getIndex());
        writeLength(out, LogEntryProto.STATEMACHINELOGENTRY_FIELD_NUMBER, body.getSerializedSize());
        writeBytes(out, StateMachineLogEntryProto.LOGDATA_FIELD_NUMBER, body.getLogData());
        writeBytes(out, StateMachineLogEntryProto.CLIENTID_FIELD_NUMBER, body.getClientId());
        writeNumber(out, StateMachineLogEntryProto.CALLID_FIELD_NUMBER, body.getCallId());
    }

    /** Whether the entry has exactly the fields that a leader sets for inputs. Any other field would add to its size. */
    private static boolean isPlain(LogEntryProto entry) {
        StateMachineLogEntryProto body = entry.getStateMachineLogEntry();
        boolean hasAll = entry.getTerm() != 0
                && entry.getIndex() != 0
                && !body.getLogData().isEmpty()
                && !body.getClientId().isEmpty()
                && body.getCallId() != 0;
        int bodyBytes = CodedOutputStream.computeBytesSize(
                        StateMachineLogEntryProto.LOGDATA_FIELD_NUMBER, body.getLogData())
                + CodedOutputStream.computeBytesSize(
                        StateMachineLogEntryProto.CLIENTID_FIELD_NUMBER, body.getClientId())
                + CodedOutputStream.computeUInt64Size(StateMachineLogEntryProto.CALLID_FIELD_NUMBER, body.getCallId());
        int entryBytes = CodedOutputStream.computeUInt64Size(LogEntryProto.TERM_FIELD_NUMBER, entry.getTerm())
                + CodedOutputStream.computeUInt64Size(LogEntryProto.INDEX_FIELD_NUMBER, entry.getIndex())
                + CodedOutputStream.computeUInt32Size(LogEntryProto.STATEMACHINELOGENTRY_FIELD_NUMBER, bodyBytes)
                + bodyBytes;
        return hasAll && entryBytes == entry.getSerializedSize();
    }

    private static void writeBytes(ByteBuffer out, int field, ByteString bytes) {
        writeLength(out, field, bytes.size());
        bytes.copyTo(out);
    }

    private static void writeVarint(ByteBuffer out, long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }
}
