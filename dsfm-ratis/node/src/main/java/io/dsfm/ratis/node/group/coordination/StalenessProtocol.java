package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.StalenessTracker;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The exchange by which a non-voter learns how stale its state may be, so that it can serve queries locally.
 *
 * <p>Threading: any thread; non-blocking.
 */
public final class StalenessProtocol {

    private final ProgressSender sender;
    private final RaftStatus log;
    private final Execution execution;
    private final LeaderLease lease;
    private final StalenessTracker tracker = new StalenessTracker();
    private final long startNanos = System.nanoTime();
    /** A request's send time is relative to this. Random, so that replies to an earlier run are recognized. */
    private final long originNanos = startNanos - ThreadLocalRandom.current().nextLong(1L << 60);

    public StalenessProtocol(ProgressSender sender, RaftStatus log, Execution execution, LeaderLease lease) {
        this.sender = sender;
        this.log = log;
        this.execution = execution;
        this.lease = lease;
    }

    /** Sends a request to the leader, if there is one. */
    public void request() {
        String leader = log.leaderId();
        if (leader != null) {
            var request = Peer.StalenessRequest.newBuilder()
                    .setSentNanos(System.nanoTime() - originNanos)
                    .setHeader(sender.header(EntryId.NONE));
            sender.send(leader, Peer.Notice.newBuilder().setStalenessRequest(request));
        }
    }

    /** Replies if this node is the leader. */
    public void onRequest(String from, Peer.StalenessRequest request) {
        long term = sender.leaderTerm(); // first, because the commit index lags until a new leader is ready
        // Then the lease: everything released before its last renewal is committed in this leader's log.
        long leaseAgeNanos = lease.ageNanos(System.nanoTime());
        long index = Math.max(log.commitIndex(), execution.release().released().index());
        if (term != ProgressSender.NOT_LEADING && leaseAgeNanos != Long.MAX_VALUE) {
            var reply = Peer.StalenessReply.newBuilder()
                    .setSentNanos(request.getSentNanos())
                    .setTerm(term)
                    .setReleasedIndex(index)
                    .setLeaseAgeNanos(leaseAgeNanos);
            sender.send(from, Peer.Notice.newBuilder().setStalenessReply(reply));
        }
    }

    public void onReply(Peer.StalenessReply reply) {
        long sentNanos = originNanos + reply.getSentNanos();
        boolean isOfAnotherRun = sentNanos - startNanos < 0 || sentNanos - System.nanoTime() > 0;
        if (isOfAnotherRun) {
            return;
        }
        tracker.onReply(sentNanos, reply.getLeaseAgeNanos(), reply.getReleasedIndex(), log.appliedIndex());
    }

    /**
     * Returns the latest {@link System#nanoTime} at which this non-voter's committed log included every released
     * result, or null if no leader has replied yet.
     */
    public @Nullable Long asOfNanos() {
        return tracker.asOfNanos(log.appliedIndex());
    }
}
