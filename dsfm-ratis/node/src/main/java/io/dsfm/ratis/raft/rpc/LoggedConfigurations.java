package io.dsfm.ratis.raft.rpc;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a follower's configuration equal to the last one in its log. If the log already has a request's entries, Ratis
 * forgets the configurations after them. The node would then count quorums among former voters, and restore them as
 * the leader.
 *
 * <p>Threading: the caller holds the division's monitor, from before the append.
 */
final class LoggedConfigurations {

    private LoggedConfigurations() {}

    /** Whether appending these entries can make Ratis forget a configuration. */
    static boolean areAtRisk(RaftServer.Division division, List<LogEntryProto> entries) {
        if (entries.isEmpty()) {
            return false;
        }
        long firstIndex = entries.get(0).getIndex();
        return firstIndex < division.getRaftLog().getNextIndex()
                && division.getRaftConf().getLogEntryIndex() >= firstIndex;
    }

    /** Adds the log's configurations that are newer than the division's. */
    static void restore(RaftServer.Division division, long firstIndex) throws IOException {
        RaftLog log = division.getRaftLog();
        RaftConfiguration known = division.getRaftConf();
        long fromIndex = Math.max(Math.max(firstIndex, log.getStartIndex()), known.getLogEntryIndex() + 1);
        LogEntryHeader[] headers =
                fromIndex < log.getNextIndex() ? log.getEntries(fromIndex, log.getNextIndex()) : null;
        for (int i = 0; headers != null && i < headers.length; i++) {
            if (headers[i].getLogEntryBodyCase() == LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY) {
                RatisState.addConfiguration(
                        division, LogProtoUtils.toRaftConfiguration(log.get(headers[i].getIndex())));
            }
        }
    }
}
