package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import java.io.IOException;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** An entry in a log segment. Its body is parsed on demand, because a node that starts needs few of them. */
public final class StoredEntry {

    static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;
    static final int INDEX_TAG = LogEntryProto.INDEX_FIELD_NUMBER << 3;

    private final byte[] record;
    private long term;
    private long index;
    private LogEntryBodyCase kind = LogEntryBodyCase.LOGENTRYBODY_NOT_SET;

    /** Wraps a whole record, with its length and its checksum. */
    StoredEntry(byte[] record) throws IOException {
        this.record = record;
        CodedInputStream fields = fields(record, 0, record.length);
        for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
            switch (tag) {
                case TERM_TAG -> term = fields.readUInt64();
                case INDEX_TAG -> index = fields.readUInt64();
                default -> {
                    kind = Objects.requireNonNullElse(
                            LogEntryBodyCase.forNumber(WireFormat.getTagFieldNumber(tag)), kind);
                    fields.skipField(tag);
                }
            }
        }
    }

    private static CodedInputStream fields(byte[] bytes, int offset, int recordBytes) throws IOException {
        CodedInputStream fields = CodedInputStream.newInstance(bytes, offset, recordBytes - RecordReader.CRC_BYTES);
        fields.readUInt32(); // the length
        return fields;
    }

    static LogEntryProto parse(byte[] bytes, int offset, int recordBytes) throws IOException {
        return LogEntryProto.parseFrom(fields(bytes, offset, recordBytes));
    }

    /** Parses the whole entry, and throws {@link IllegalArgumentException} if its body is malformed. */
    public LogEntryProto parse() {
        try {
            return parse(record, 0, record.length);
        } catch (IOException e) {
            throw new IllegalArgumentException("record is not a log entry: index=" + index, e);
        }
    }

    public long term() {
        return term;
    }

    public long index() {
        return index;
    }

    public LogEntryBodyCase kind() {
        return kind;
    }

    public int recordBytes() {
        return record.length;
    }

    /** False for Raft's own entries, such as configurations. */
    public boolean hasInputs() {
        return kind == LogEntryBodyCase.STATEMACHINELOGENTRY;
    }

    /** A copy of the encoded inputs. */
    public byte[] inputs() {
        return parse().getStateMachineLogEntry().getLogData().toByteArray();
    }

    /** Decodes the inputs, and throws {@link IllegalArgumentException} if they are malformed. */
    public InputBatch decode() {
        return InputBatchCodec.decode(term(), index(), inputs());
    }
}
