package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageImpl;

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
    static InstallSnapshotRequestProto screen(InstallSnapshotRequestProto chunk, RaftServer.Division follower)
            throws IOException {
        if (!chunk.hasLastRaftConfigurationLogEntryProto()) {
            return chunk;
        }
        LogEntryProto members = chunk.getLastRaftConfigurationLogEntryProto();
        RaftLog log = follower.getRaftLog();
        TermIndex snapshot = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
        boolean isInstalling = chunk.getLeaderTerm() >= follower.getInfo().getCurrentTerm()
                && log.getLastCommittedIndex() < snapshot.getIndex();
        // Ratis would drop and add an unchanged configuration, and other threads could see the one before it.
        boolean isKnown = follower.getRaftConf().equals(LogProtoUtils.toRaftConfiguration(members));
        if (isInstalling && !isKnown && !log.contains(snapshot)) {
            return chunk;
        }
        if (isInstalling && isKnown && chunk.getSnapshotChunk().getDone()) {
            // Ratis stores a configuration when it applies the entry, which the snapshot is about to replace.
            ((RaftStorageImpl) follower.getRaftStorage()).writeRaftConfiguration(members);
        }
        return chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }
}
