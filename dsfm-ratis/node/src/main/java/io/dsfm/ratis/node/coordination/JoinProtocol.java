package io.dsfm.ratis.node.coordination;

import static io.dsfm.ratis.node.coordination.JoinReplyMessage.JOIN_POLL_BIT;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.JoinRule;
import io.dsfm.ratis.core.JoinState;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.coordination.ProgressMessage.Kind;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.membership.MembershipVersion;
import io.dsfm.ratis.node.recovery.RecoveryState;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the join polls of {@link JoinCoordinator}, which also spread the group id.
 *
 * <p>Threading: messages on any thread; {@link #tick} on the tick thread.
 */
final class JoinProtocol {

    private final ProgressSender sender;
    private final JoinCoordinator join;
    private final RecoveryState recovery;
    private final Members members;
    private final RaftStatus log;
    /** Whether a node has certainly never voted in this group. Called only on the leader. */
    private final Predicate<String> hasNeverVoted;

    JoinProtocol(
            ProgressSender sender,
            JoinCoordinator join,
            RecoveryState recovery,
            Members members,
            RaftStatus log,
            Predicate<String> hasNeverVoted) {
        this.sender = sender;
        this.join = join;
        this.recovery = recovery;
        this.members = members;
        this.log = log;
        this.hasNeverVoted = hasNeverVoted;
    }

    /** Polls on every tick until this node participates, and then on slow ticks until it knows the group id. */
    void tick(boolean isSlowTick) {
        if (!join.isParticipating() || isSlowTick && join.identity() == JoinState.NO_IDENTITY) {
            Watermark directoryId = new Watermark(FoundersMessage.ACCEPTED, 0, join.directoryId());
            long pollId = join.pollId() | JOIN_POLL_BIT;
            ProgressMessage poll = new ProgressMessage(
                    Kind.ASK, log.term(), log.lastEntry(), directoryId, pollId, recovery.isRecovering());
            sender.others().forEach(node -> sender.send(node, poll.encode()));
        }
    }

    /** Processes a reply. The sender's membership version is null if the membership has never changed. */
    void onReply(String from, JoinReplyMessage message, @Nullable MembershipVersion version) {
        if (!message.reply().countedRequester() && members.isOutdated(version)) {
            join.onOtherMembers(from);
        } else {
            join.onReply(from, message.pollId() & ~JOIN_POLL_BIT, message.reply(), from.equals(log.leaderId()));
        }
    }

    void onFounders(String from, FoundersMessage message) {
        join.onFounders(message.founders());
        onReply(from, message.reply(), null);
    }

    /** Handles a join poll or a version 0.1 node's reply to one. Returns false for any other message. */
    boolean tryHandle(String from, ProgressMessage message) {
        if (message.requestId() < JOIN_POLL_BIT) {
            return false;
        }
        switch (message.kind()) {
            case ASK -> onPoll(from, message);
            case LEADER -> join.onLegacyLeader(from, message.term());
            case LOG -> join.onLegacyReply(from, message.requestId() & ~JOIN_POLL_BIT, message.term(), message.entry());
            default -> throw new IllegalArgumentException("unexpected reply to a join poll: " + message);
        }
        return true;
    }

    private void onPoll(String from, ProgressMessage poll) {
        if (poll.isRecovering()) {
            join.onPolled(from);
        }
        // Reply as the leader only if this node led in the same term before and after it read its last entry.
        long termBefore = sender.leaderTerm();
        EntryId last = log.lastEntry();
        long term = sender.leaderTerm();
        boolean leads = term != ProgressSender.NOT_LEADING && term == termBefore;
        JoinRule.Reply reply = join.reply(
                poll.watermark().sequence(), leads && hasNeverVoted.test(from), leads ? term : log.term(), last, leads);
        JoinReplyMessage message = new JoinReplyMessage(poll.requestId(), reply);
        MembershipVersion version = members.version();
        if (poll.watermark().term() == FoundersMessage.ACCEPTED
                && join.founders().contains(poll.watermark().sequence())) {
            sender.send(from, new FoundersMessage(message, join.founders()).encode());
        } else if (reply.countedRequester() || version != null || members.contains(from)) {
            // Any other reply would make a node that is still being added take itself for a member that has lost its
            // data.
            sender.send(from, MembershipVersion.appendTo(message.encode(), version));
        }
    }
}
