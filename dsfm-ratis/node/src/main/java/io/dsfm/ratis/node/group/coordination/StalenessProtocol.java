package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.StalenessTracker;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.StalenessReply;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.StalenessRequest;
import io.dsfm.ratis.node.release.Execution;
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
            sender.send(leader, new StalenessRequest(System.nanoTime() - originNanos, sender.header()));
        }
    }

    /** Replies if this node is the leader. */
    void onRequest(String from, StalenessRequest request) {
        long term = sender.leaderTerm(); // first, because the commit index lags until a new leader is ready
        // Then the lease: everything released before its last renewal is committed in this leader's log.
        long leaseAgeNanos = lease.ageNanos(System.nanoTime());
        long index = Math.max(log.commitIndex(), execution.release().released().index());
        if (term != ProgressSender.NOT_LEADING && leaseAgeNanos != Long.MAX_VALUE) {
            sender.send(from, new StalenessReply(request.sentNanos(), term, index, leaseAgeNanos));
        }
    }

    void onReply(StalenessReply reply) {
        long sentNanos = originNanos + reply.sentNanos();
        boolean isOfAnotherRun = sentNanos - startNanos < 0 || sentNanos - System.nanoTime() > 0;
        if (isOfAnotherRun) {
            return;
        }
        tracker.onReply(sentNanos, reply.leaseAgeNanos(), reply.releasedIndex(), log.appliedIndex());
    }

    /**
     * Returns the latest {@link System#nanoTime} at which this non-voter's committed log included every released
     * result, or null if no leader has replied yet.
     */
    public @Nullable Long asOfNanos() {
        return tracker.asOfNanos(log.appliedIndex());
    }
}
