package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** An entry in a log segment. */
public final class StoredEntry {

    private final LogEntryProto entry;

    StoredEntry(LogEntryProto entry) {
        this.entry = entry;
    }

    public long term() {
        return entry.getTerm();
    }

    public long index() {
        return entry.getIndex();
    }

    /** False for Raft's own entries, such as configurations. */
    public boolean hasInputs() {
        return entry.hasStateMachineLogEntry();
    }

    /** A copy of the encoded inputs. */
    public byte[] inputs() {
        return entry.getStateMachineLogEntry().getLogData().toByteArray();
    }

    /** Decodes the inputs, and throws {@link IllegalArgumentException} if they are malformed. */
    public InputBatch decode() {
        return InputBatchCodec.decode(term(), index(), inputs());
    }
}
