package io.dsfm.ratis.raft.rpc;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Caps the commit index that a follower takes from an AppendEntries request. The cap is the request's last entry or, if
 * it has none, its previous entry.
 *
 * <p>Ratis applies the same cap, but treats a missing previous entry as index 0, although the first entry is at index
 * 0. When the logs may differ from the start, the follower would commit one entry too many, possibly one that the
 * leader is about to overwrite.
 */
final class CommitBound {

    private CommitBound() {}

    /** The index of the request's last entry, or else of its previous entry; -1 if it has neither. */
    static long of(AppendEntriesRequestProto request) {
        long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : RaftLog.INVALID_LOG_INDEX;
        return previous + request.getEntriesCount();
    }

    /** Caps the request's commit index in the case that Ratis gets wrong. */
    static AppendEntriesRequestProto apply(AppendEntriesRequestProto request) {
        return request.hasPreviousLog() || request.getLeaderCommit() <= of(request)
                ? request
                : request.toBuilder().setLeaderCommit(of(request)).build();
    }
}
