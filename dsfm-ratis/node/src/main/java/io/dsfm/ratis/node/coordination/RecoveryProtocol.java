package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.coordination.ProgressMessage.Kind;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.membership.MembershipVersion;
import io.dsfm.ratis.node.recovery.RecoveryState;
import io.dsfm.ratis.raft.RaftStatus;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers recovery polls ({@link io.dsfm.ratis.core.RecoveryPoll}). A node polls while it is recovering, to
 * find its floor, and while the group has no leader, in case elections are blocked by a watermark whose entry was lost.
 *
 * <p>Threading: messages on any thread; {@link #tick} on the tick thread.
 */
final class RecoveryProtocol {

    private final ProgressSender sender;
    private final Members members;
    private final RaftStatus log;
    private final RecoveryState recovery;

    RecoveryProtocol(ProgressSender sender, Members members, RaftStatus log, RecoveryState recovery) {
        this.sender = sender;
        this.members = members;
        this.log = log;
        this.recovery = recovery;
    }

    void tick(boolean isLeaderOverdue) {
        if (!recovery.isRecovering() && !isLeaderOverdue) {
            recovery.endPoll();
        } else if (members.votersAnd(sender.self()).size() == 1) {
            recovery.onAlone(log.lastEntry());
        } else {
            long pollId = recovery.pollId(log.lastEntry());
            sender.others().forEach(node -> sender.send(node, Kind.ASK, log.lastEntry(), pollId));
        }
    }

    void onPoll(String from, long pollId) {
        sender.sendAsLeader(from, Kind.LEADER, pollId);
        boolean counts = sender.isLeader() || members.mayHoldCovered(sender.self());
        sender.send(from, Kind.LOG, counts ? log.lastEntry() : EntryId.NONE, pollId);
    }

    void onLeader(ProgressMessage message) {
        recovery.onLeader(
                message.term(), message.entry().index(), message.watermark(), message.requestId(), log.term());
    }

    void onReply(String from, ProgressMessage reply, @Nullable MembershipVersion version) {
        if (!members.isBeyond(version)) {
            recovery.onLogOf(from, reply.requestId(), reply.entry(), reply.watermark());
        }
    }
}
