package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.log.SegmentLog;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries from the division's log.
 *
 * <p>Threading: any thread; takes the log's lock.
 */
record RatisLogReader(RatisReplica log) implements LogReader {

    @Override
    public @Nullable InputBatch read(long index) throws IOException {
        LogEntryProto entry = entries().get(index);
        return entry == null || !entry.hasStateMachineLogEntry()
                ? null
                : InputBatchCodec.decode(entry.getTerm(), index, LogData.of(entry.getStateMachineLogEntry()));
    }

    @Override
    public long termAt(long index) {
        TermIndex entry = entries().getTermIndex(index);
        return entry == null ? UncommittedTail.NO_TERM : entry.getTerm();
    }

    @Override
    public long termOfInputsAt(long index) {
        // The log keeps every entry's header in memory, so a long log is not read from disk again.
        LogEntryHeader[] found;
        try {
            found = entries().getEntries(index, index + 1);
        } catch (IndexOutOfBoundsException e) {
            return UncommittedTail.NO_TERM; // purged
        }
        boolean hasInputs = found.length == 1
                && found[0] != null
                && found[0].getLogEntryBodyCase() == LogEntryBodyCase.STATEMACHINELOGENTRY;
        return hasInputs ? found[0].getTerm() : UncommittedTail.NO_TERM;
    }

    @Override
    public long startIndex() {
        return entries().getStartIndex();
    }

    @Override
    public long lastIndex() {
        return entries().getNextIndex() - 1;
    }

    @Override
    public long committedIndex() {
        return entries().getLastCommittedIndex();
    }

    @Override
    public long verify(long fromIndex, int bytesMax) throws IOException {
        return ((SegmentLog) entries()).verify(fromIndex, bytesMax);
    }

    @Override
    public long damagedThrough() {
        return ((SegmentLog) entries()).damagedThrough();
    }

    private RaftLog entries() {
        return log.division().getRaftLog();
    }
}
