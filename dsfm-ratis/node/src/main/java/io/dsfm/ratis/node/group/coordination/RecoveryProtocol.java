package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.CatchUpTracker;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipVersion;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.stored.directory.RestoredTerm;

/**
 * Sends and answers recovery polls ({@link io.dsfm.ratis.core.election.RecoveryPoll}). A node polls while it is recovering, to
 * find its floor, and while the group has no leader, in case elections are blocked by a watermark whose entry was lost.
 *
 * <p>Threading: messages on any thread; {@link #tick} on the tick thread.
 */
public record RecoveryProtocol(
        ProgressSender sender, Members members, RaftStatus log, RecoveryState recovery, RestoredTerm restored) {

    public void tick(boolean isLeaderOverdue) {
        if (!recovery.isRecovering() && !isLeaderOverdue) {
            recovery.endPoll();
        } else if (members.votersAnd(sender.self()).size() == 1) {
            recovery.onAlone(log.lastEntry());
        } else {
            long pollId = recovery.pollId(log.lastEntry());
            sender.others().forEach(node -> sender.sendLogPoll(node, pollId, log.lastEntry()));
        }
    }

    public void onPoll(String from, long pollId) {
        sender.sendLeaderReport(from, pollId);
        if (sender.isLeader() && CatchUpTracker.isProbe(pollId)) {
            return; // a probe needs only the leader's report
        }
        boolean counts = sender.isLeader() || members.mayHoldCovered(sender.self());
        EntryId last = counts ? log.lastEntry() : EntryId.NONE;
        var report = Peer.LogReport.newBuilder().setHeader(sender.header(last)).setPollId(pollId);
        MembershipVersion version = members.version();
        if (version != null) {
            report.setMembership(version.encode());
        }
        sender.send(from, Peer.Notice.newBuilder().setLogReport(report));
    }

    public void onLeader(Peer.LeaderReport report) {
        Peer.Header leader = report.getHeader();
        Watermark mark = PeerCodec.decode(leader.getWatermark());
        recovery.onLeader(leader.getTerm(), leader.getLast().getIndex(), mark, report.getPollId(), log.term());
    }

    public void onReply(String from, Peer.LogReport reply) {
        if (!members.isBeyond(reply.hasMembership() ? MembershipVersion.decode(reply.getMembership()) : null)) {
            Peer.Header header = reply.getHeader();
            recovery.onLogOf(
                    from,
                    reply.getPollId(),
                    PeerCodec.decode(header.getLast()),
                    restored.isFresh(log.lastEntry()) ? Watermark.NONE : PeerCodec.decode(header.getWatermark()));
        }
    }
}
