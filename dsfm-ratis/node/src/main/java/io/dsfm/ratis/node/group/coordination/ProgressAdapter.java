package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.node.group.election.FastFailover;

/**
 * Decodes each {@link ProgressMessage} and passes it to its protocol.
 *
 * <p>Threading: any thread; non-blocking.
 */
public record ProgressAdapter(
        ProgressProtocol progress,
        RecoveryProtocol recovery,
        CatchUpProtocol catchUp,
        RemovalProtocol removal,
        StalenessProtocol staleness,
        JoinProtocol join,
        FastFailover failover) {

    public void onMessage(String from, byte[] body) {
        ProgressMessage message = ProgressMessage.decode(body);
        if (message instanceof ProgressMessage.Executed report) {
            progress.onExecuted(from, report);
        } else if (message instanceof ProgressMessage.Computed report) {
            progress.onComputed(from, report);
        } else if (message instanceof ProgressMessage.LeaderReport report) {
            recovery.onLeader(report);
            catchUp.onLeader(report);
        } else if (message instanceof ProgressMessage.Designated successor) {
            failover.onDesignated(from, successor.voterIndex());
        } else if (message instanceof ProgressMessage.LogPoll poll) {
            if (!removal.tryReportRemoval(from)) {
                recovery.onPoll(from, poll.pollId());
            }
        } else if (message instanceof ProgressMessage.LogReport report) {
            recovery.onReply(from, report);
        } else if (message instanceof ProgressMessage.Removed notice) {
            removal.onRemoved(notice);
        } else if (message instanceof ProgressMessage.StalenessRequest request) {
            staleness.onRequest(from, request);
        } else if (message instanceof ProgressMessage.StalenessReply reply) {
            staleness.onReply(reply);
        } else if (message instanceof ProgressMessage.JoinPoll poll) {
            join.onPoll(from, poll);
        } else if (message instanceof ProgressMessage.JoinReply reply) {
            join.onReply(from, reply);
        } else if (message instanceof ProgressMessage.FoundersReply reply) {
            join.onFounders(from, reply);
        } else if (message instanceof ProgressMessage.LegacyJoinReply reply) {
            join.onLegacyReply(from, reply);
        } else {
            throw new IllegalStateException("unhandled progress message: " + message);
        }
    }
}
