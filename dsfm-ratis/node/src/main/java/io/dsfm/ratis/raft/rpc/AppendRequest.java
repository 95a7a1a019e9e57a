package io.dsfm.ratis.raft.rpc;

import static org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto.ENTRIES_FIELD_NUMBER;
import static org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto.LEADERCOMMIT_FIELD_NUMBER;
import static org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto.PREVIOUSLOG_FIELD_NUMBER;

import io.dsfm.ratis.peer.PeerBody;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/** An AppendEntries request, which is serialized in Ratis's format without building Ratis's message. */
final class AppendRequest implements PeerBody {
    private final ByteString header;
    private final @Nullable TermIndex previous;
    private final List<LogEntryProto> entries;
    private final long commitIndex;
    private final int sizeBytes;

    /**
     * Creates a request.
     *
     * @param header all other fields, serialized
     * @param leaderCommitIndex is capped as in {@link CommitBound}
     */
    AppendRequest(
            ByteString header, @Nullable TermIndex previous, List<LogEntryProto> entries, long leaderCommitIndex) {
        this.header = header;
        this.previous = previous;
        this.entries = entries;
        this.commitIndex = Math.min(leaderCommitIndex, previousIndex() + entries.size());
        this.sizeBytes = computeSize();
    }

    int entryCount() {
        return entries.size();
    }

    /** For a heartbeat, the index of the next entry to send. */
    long firstIndex() {
        return entries.isEmpty() ? previousIndex() + 1 : entries.get(0).getIndex();
    }

    long commitIndex() {
        return commitIndex;
    }

    private long previousIndex() {
        return previous == null ? RaftLog.INVALID_LOG_INDEX : previous.getIndex();
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    private int computeSize() {
        int bytes = header.size() + CodedOutputStream.computeUInt64Size(LEADERCOMMIT_FIELD_NUMBER, commitIndex);
        if (previous != null) {
            int length = sizeOf(previous);
            bytes += CodedOutputStream.computeUInt32Size(PREVIOUSLOG_FIELD_NUMBER, length) + length;
        }
        for (int i = 0; i < entries.size(); i++) {
            bytes += CodedOutputStream.computeMessageSize(ENTRIES_FIELD_NUMBER, entries.get(i));
        }
        return bytes;
    }

    private static int sizeOf(TermIndex id) {
        return CodedOutputStream.computeUInt64Size(TermIndexProto.TERM_FIELD_NUMBER, id.getTerm())
                + CodedOutputStream.computeUInt64Size(TermIndexProto.INDEX_FIELD_NUMBER, id.getIndex());
    }

    @Override
    public void writeTo(ByteBuffer target) {
        header.copyTo(target);
        if (previous != null) {
            ProtoWriter.writeLength(target, PREVIOUSLOG_FIELD_NUMBER, sizeOf(previous));
            ProtoWriter.writeNumber(target, TermIndexProto.TERM_FIELD_NUMBER, previous.getTerm());
            ProtoWriter.writeNumber(target, TermIndexProto.INDEX_FIELD_NUMBER, previous.getIndex());
        }
        for (int i = 0; i < entries.size(); i++) {
            ProtoWriter.writeEntry(target, ENTRIES_FIELD_NUMBER, entries.get(i));
        }
        ProtoWriter.writeNumber(target, LEADERCOMMIT_FIELD_NUMBER, commitIndex);
    }
}
