package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.JoinRule;
import io.dsfm.ratis.core.JoinState;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.FoundersReply;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.JoinPoll;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.JoinReply;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.LegacyJoinReply;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipVersion;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.function.Predicate;

/**
 * Sends and answers the join polls of {@link JoinCoordinator}, which also spread the group id.
 *
 * <p>Threading: messages on any thread; {@link #tick} on the tick thread.
 *
 * @param hasNeverVoted whether a node has certainly never voted in this group. Called only on the leader
 */
public record JoinProtocol(
        ProgressSender sender,
        JoinCoordinator join,
        RecoveryState recovery,
        Members members,
        RaftStatus log,
        Predicate<String> hasNeverVoted) {

    /** Polls on every tick until this node participates, and then on slow ticks until it knows the group id. */
    public void tick(boolean isSlowTick) {
        boolean asksForGroupId = isSlowTick && join.identity() == JoinState.NO_IDENTITY;
        if (!join.isParticipating() || asksForGroupId) {
            JoinPoll poll = new JoinPoll(
                    join.directoryId(), join.pollId(), log.term(), log.lastEntry(), recovery.isRecovering(), true);
            sender.others().forEach(node -> sender.send(node, poll));
        }
    }

    void onReply(String from, JoinReply message) {
        if (!message.reply().countedRequester() && members.isOutdated(message.version())) {
            join.onOtherMembers(from);
        } else {
            join.onReply(from, message.pollId(), message.reply(), from.equals(log.leaderId()));
        }
    }

    void onFounders(String from, FoundersReply message) {
        join.onFounders(message.founders());
        onReply(from, new JoinReply(message.pollId(), message.reply(), null));
    }

    void onLegacyReply(String from, LegacyJoinReply reply) {
        if (reply.isLeaderReport()) {
            join.onLegacyLeader(from, reply.header().term());
        } else {
            join.onLegacyReply(from, reply.pollId(), reply.header().term(), reply.last());
        }
    }

    void onPoll(String from, JoinPoll poll) {
        if (poll.isRecovering()) {
            join.onPolled(from);
        }
        // Reply as the leader only if this node led in the same term before and after it read its last entry.
        long termBefore = sender.leaderTerm();
        EntryId last = log.lastEntry();
        long term = sender.leaderTerm();
        boolean leads = term != ProgressSender.NOT_LEADING && term == termBefore;
        JoinRule.Reply reply = join.reply(
                poll.directoryId(), leads && hasNeverVoted.test(from), leads ? term : log.term(), last, leads);
        MembershipVersion version = members.version();
        if (poll.acceptsFounders() && join.founders().contains(poll.directoryId())) {
            sender.send(from, new FoundersReply(poll.pollId(), reply, join.founders()));
        } else if (reply.countedRequester() || version != null || members.contains(from)) {
            // Any other reply would make a node that is still being added take itself for a member that has lost its
            // data.
            sender.send(from, new JoinReply(poll.pollId(), reply, version));
        }
    }
}
