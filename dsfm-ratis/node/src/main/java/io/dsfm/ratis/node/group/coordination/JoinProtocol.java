package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinRule;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipVersion;
import io.dsfm.ratis.node.group.membership.ReportedVoters;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.stored.directory.Ancestors;
import io.dsfm.ratis.stored.directory.InheritedCallers;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Sends and answers the join polls of {@link JoinCoordinator}, which also spread the group id.
 *
 * <p>Threading: messages on any thread; {@link #tick} on the tick thread.
 *
 * @param hasNeverVoted whether a node has certainly never voted in this group. Called only on the leader
 * @param predatesNames whether a node runs version 1.1 or earlier, in which a certificate alone names no caller
 */
public record JoinProtocol(
        ProgressSender sender,
        JoinCoordinator join,
        RecoveryState recovery,
        Members members,
        ReportedVoters reportedVoters,
        RaftStatus log,
        Predicate<String> hasNeverVoted,
        InheritedCallers inheritedCallers,
        Predicate<String> predatesNames) {

    /** Polls on every tick until this node participates, and then on slow ticks until it knows the group id. */
    public void tick(boolean isSlowTick) {
        reportedVoters.adopt();
        boolean asksForGroupId = isSlowTick && join.identity() == JoinState.NO_IDENTITY;
        if (!join.isParticipating() || asksForGroupId) {
            var poll = Peer.JoinPoll.newBuilder()
                    .setDirectoryId(join.directoryId())
                    .setPollId(join.pollId())
                    .setTerm(log.term())
                    .setLast(PeerCodec.encode(log.lastEntry()))
                    .setRecovering(recovery.isRecovering())
                    .setAcceptsFounders(!join.isRejoining()); // they would replace the membership in the reply
            sender.others()
                    .forEach(node -> sender.send(node, Peer.Notice.newBuilder().setJoinPoll(poll)));
        }
    }

    public void onReply(String from, Peer.JoinReply reply) {
        if (reply.getFoundersCount() > 0) {
            join.onFounders(Set.copyOf(reply.getFoundersList()));
        }
        join.onAncestors(new Ancestors(reply.getGroupId(), reply.getAncestorsList()));
        boolean isEarlierGroup = reply.getStatus() == Peer.JoinReply.Status.FULL && predatesNames.test(from);
        if (!join.isParticipating() && (isEarlierGroup || reply.getInheritedAnonymousClients())) {
            inheritedCallers.onAnonymousGroup();
        }
        MembershipVersion version = reply.hasMembership() ? MembershipVersion.decode(reply.getMembership()) : null;
        // A node that starts fresh needs no quorum. A founder that has lost data since does.
        boolean startsFresh = reply.getCountedRequester() && !join.isRejoining();
        if (!startsFresh && version != null && members.isOutdated(version)) {
            join.onOtherMembers(from);
            reportedVoters.onReported(version);
        } else {
            join.onReply(from, reply.getPollId(), decode(reply), from.equals(log.leaderId()));
        }
    }

    public void onLegacyReply(String from, Peer.LegacyJoinReply reply) {
        Peer.Header header = reply.getHeader();
        if (reply.getLeaderReport()) {
            join.onLegacyLeader(from, header.getTerm());
        } else {
            join.onLegacyReply(from, reply.getPollId(), header.getTerm(), PeerCodec.decode(header.getLast()));
        }
    }

    public void onPoll(String from, Peer.JoinPoll poll) {
        if (poll.getRecovering()) {
            join.onPolled(from);
        }
        // Reply as the leader only if this node led in the same term before and after it read its last entry.
        long termBefore = sender.leaderTerm();
        EntryId last = log.lastEntry();
        long term = sender.leaderTerm();
        boolean leads = term != ProgressSender.NOT_LEADING && term == termBefore;
        JoinRule.Reply reply = join.reply(
                poll.getDirectoryId(), leads && hasNeverVoted.test(from), leads ? term : log.term(), last, leads);
        MembershipVersion version = members.version();
        var message = encode(reply)
                .setPollId(poll.getPollId())
                .addAllAncestors(join.ancestors())
                .setInheritedAnonymousClients(inheritedCallers.areAnonymous());
        if (poll.getAcceptsFounders() && join.founders().contains(poll.getDirectoryId())) {
            sender.send(from, Peer.Notice.newBuilder().setJoinReply(message.addAllFounders(join.founders())));
        } else if (reply.countedRequester() || version != null || members.contains(from)) {
            // Any other reply would make a node that is still being added take itself for a member that has lost its
            // data.
            if (version != null) {
                message.setMembership(version.encode());
            }
            sender.send(from, Peer.Notice.newBuilder().setJoinReply(message));
        }
    }

    private static Peer.JoinReply.Builder encode(JoinRule.Reply reply) {
        return Peer.JoinReply.newBuilder()
                .setStatus(Peer.JoinReply.Status.valueOf(reply.status().name()))
                .setDirectoryId(reply.directoryId())
                .setGroupId(reply.identity())
                .setCountedRequester(reply.countedRequester())
                .setTerm(reply.term())
                .setLast(PeerCodec.encode(reply.last()))
                .setLeader(reply.isLeader());
    }

    private static JoinRule.Reply decode(Peer.JoinReply reply) {
        return new JoinRule.Reply(
                JoinStatus.valueOf(reply.getStatus().name()),
                reply.getDirectoryId(),
                reply.getGroupId(),
                reply.getCountedRequester(),
                reply.getTerm(),
                PeerCodec.decode(reply.getLast()),
                reply.getLeader());
    }
}
