package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.Header;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.LeaderReport;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.LogPoll;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.LogReport;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.raft.RaftStatus;

/**
 * Sends and answers recovery polls ({@link io.dsfm.ratis.core.RecoveryPoll}). A node polls while it is recovering, to
 * find its floor, and while the group has no leader, in case elections are blocked by a watermark whose entry was lost.
 *
 * <p>Threading: messages on any thread; {@link #tick} on the tick thread.
 */
public record RecoveryProtocol(ProgressSender sender, Members members, RaftStatus log, RecoveryState recovery) {

    public void tick(boolean isLeaderOverdue) {
        if (!recovery.isRecovering() && !isLeaderOverdue) {
            recovery.endPoll();
        } else if (members.votersAnd(sender.self()).size() == 1) {
            recovery.onAlone(log.lastEntry());
        } else {
            long pollId = recovery.pollId(log.lastEntry());
            sender.others().forEach(node -> sender.send(node, new LogPoll(pollId, log.lastEntry(), sender.header())));
        }
    }

    void onPoll(String from, long pollId) {
        sender.sendAsLeader(from, (last, header) -> new LeaderReport(pollId, last, header));
        boolean counts = sender.isLeader() || members.mayHoldCovered(sender.self());
        EntryId last = counts ? log.lastEntry() : EntryId.NONE;
        sender.send(from, new LogReport(pollId, last, sender.header(), members.version()));
    }

    void onLeader(LeaderReport report) {
        Header leader = report.header();
        recovery.onLeader(leader.term(), report.last().index(), leader.watermark(), report.pollId(), log.term());
    }

    void onReply(String from, LogReport reply) {
        if (!members.isBeyond(reply.version())) {
            recovery.onLogOf(from, reply.pollId(), reply.last(), reply.header().watermark());
        }
    }
}
