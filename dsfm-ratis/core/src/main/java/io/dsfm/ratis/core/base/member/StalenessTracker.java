package io.dsfm.ratis.core.base.member;

import org.jspecify.annotations.Nullable;

/**
 * Bounds the staleness of a non-leader's state. The node periodically asks the leader for the highest index from which
 * a result was released. Only the local clock is used, so clock skew does not matter.
 *
 * <p>Threading: any thread.
 */
public final class StalenessTracker {

    /** Every result released by time {@code nanos} is in the log at or below {@code index}. */
    private record Bound(long index, long nanos) {}

    /** The newest bound that this node is known to have reached. */
    private @Nullable Bound reached;
    /** A newer bound, which this node may not have reached yet. */
    private @Nullable Bound next;

    /**
     * Records the leader's reply.
     *
     * @param askedNanos when this node sent the request
     * @param leaseAgeNanos the age of the leader's lease when it replied
     * @param index the highest index from which the leader had released a result
     * @param ownIndex this node's commit index
     */
    public synchronized void onReply(long askedNanos, long leaseAgeNanos, long index, long ownIndex) {
        Bound answered = new Bound(index, askedNanos - leaseAgeNanos);
        if (next != null && next.index > ownIndex) {
            return; // this node lags; keep the older bound, which measures the lag
        }
        if (next == null || answered.nanos - next.nanos > 0) {
            reached = next == null ? reached : next;
            next = answered;
        }
    }

    /**
     * Returns the latest local time at which a state included every released result, or null if unknown.
     *
     * @param ownIndex the state includes all committed entries up to this index
     */
    public synchronized @Nullable Long asOfNanos(long ownIndex) {
        Bound newest = next != null && next.index <= ownIndex ? next : reached;
        return newest == null ? null : newest.nanos;
    }
}
