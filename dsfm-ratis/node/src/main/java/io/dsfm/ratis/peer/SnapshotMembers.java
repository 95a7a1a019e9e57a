package io.dsfm.ratis.peer;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a snapshot transfer from moving a follower's membership backwards.
 *
 * <p>Ratis attaches the leader's newest configuration to every chunk, and the follower replaces everything from that
 * index on, even if it rejects the chunk. So a late chunk undoes later changes. And if the configuration is newer than
 * the snapshot, the first append after the snapshot discards it, which leaves the follower with the members that it
 * knew before the transfer.
 */
final class SnapshotMembers {

    private SnapshotMembers() {}

    /**
     * Returns the configuration to send with the snapshot at {@code index}, as an entry at or before that index.
     *
     * <p>The entry that was in force at the snapshot may be purged, so the first one after it stands in. That one is at
     * most one step ahead in a joint consensus, so its quorums overlap with those at the snapshot.
     */
    static LogEntryProto at(long index, RaftServer.Division leader) throws IOException {
        RaftConfiguration newest = leader.getRaftConf();
        if (newest.getLogEntryIndex() <= index) {
            return LogProtoUtils.toLogEntryProto(newest, null, newest.getLogEntryIndex());
        }
        RaftLog log = leader.getRaftLog();
        LogEntryHeader[] headers = log.getEntries(index + 1, newest.getLogEntryIndex() + 1);
        for (int i = 0; headers != null && i < headers.length; i++) {
            if (headers[i].getLogEntryBodyCase() == LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY) {
                LogEntryProto first = log.get(headers[i].getIndex());
                if (first != null) {
                    return first.toBuilder().clearTerm().setIndex(index).build();
                }
            }
        }
        throw new PeerException("the log no longer continues the snapshot: snapshotIndex=" + index);
    }

    /** Removes the configuration from a chunk unless the follower needs it. No append may run meanwhile. */
    static InstallSnapshotRequestProto screen(InstallSnapshotRequestProto chunk, RaftServer.Division follower) {
        return isNeeded(chunk, follower)
                ? chunk
                : chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    private static boolean isNeeded(InstallSnapshotRequestProto chunk, RaftServer.Division follower) {
        if (!chunk.hasLastRaftConfigurationLogEntryProto()
                || chunk.getLeaderTerm() < follower.getInfo().getCurrentTerm()) {
            return false;
        }
        RaftLog log = follower.getRaftLog();
        TermIndex snapshot = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
        boolean hasReachedSnapshot = log.getLastCommittedIndex() >= snapshot.getIndex() || log.contains(snapshot);
        // Ratis would drop and add an unchanged configuration, and other threads could see the one before it.
        return !hasReachedSnapshot
                && !follower.getRaftConf()
                        .equals(LogProtoUtils.toRaftConfiguration(chunk.getLastRaftConfigurationLogEntryProto()));
    }
}
