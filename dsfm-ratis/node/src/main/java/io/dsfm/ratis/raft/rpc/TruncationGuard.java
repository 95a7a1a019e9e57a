package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Detects a leader's entries that would truncate what this node knows to be committed. Raft rules this out, but it can
 * happen if other nodes have lost their data or been given the wrong data. This log may then be the only complete one.
 *
 * <p>Threading: any thread.
 */
final class TruncationGuard {

    /** Not 0: Ratis's log starts at index 0, and that entry may be truncated while nothing is committed. */
    private static final long NOTHING_COMMITTED = RaftLog.INVALID_LOG_INDEX;

    /** The commit index known at startup, which Ratis does not persist. */
    private final long knownIndex;

    /**
     * Creates the guard of a node that released results up to this index before it started.
     *
     * @param index 0 if there were none; entry 0 is a leader's initial entry and has no results
     */
    TruncationGuard(long index) {
        knownIndex = index == 0 ? NOTHING_COMMITTED : index;
    }

    /** The last index that this node knows to be committed. */
    long committedIndex(RaftLog log) {
        return Math.max(knownIndex, log.getLastCommittedIndex());
    }

    /**
     * Returns the first committed entry that appending {@code entries} would truncate, or null.
     *
     * @param entries a leader's entries, in order, before they are appended
     */
    @Nullable
    EntryId findTruncated(List<LogEntryProto> entries, RaftLog log) {
        if (entries.isEmpty()) {
            return null;
        }
        long committedIndex = committedIndex(log);
        for (LogEntryProto entry : entries) {
            if (entry.getIndex() > committedIndex) {
                return null;
            }
            TermIndex own = log.getTermIndex(entry.getIndex());
            if (own != null && own.getTerm() != entry.getTerm()) {
                return new EntryId(own.getTerm(), own.getIndex());
            }
        }
        return null;
    }

    /**
     * Returns the last entry of this node's snapshot if the leader has another history, or null. Ratis would only reject the
     * appends, so a node from an earlier restore of the same backup would keep serving its own results.
     *
     * @param previous any entry of the leader's log
     */
    static @Nullable EntryId findContradictedSnapshot(TermIndexProto previous, RaftServer.Division own) {
        if (previous.getIndex() > own.getRaftLog().getSnapshotIndex()) {
            return null;
        }
        SnapshotInfo snapshot = own.getStateMachine().getLatestSnapshot();
        // Terms never decrease along a log.
        boolean isContradicted = snapshot != null
                && previous.getIndex() <= snapshot.getIndex()
                && previous.getTerm() > snapshot.getTerm();
        return isContradicted ? new EntryId(snapshot.getTerm(), snapshot.getIndex()) : null;
    }
}
