package io.dsfm.ratis.raft.log;

/**
 * The index up to which the log, as it is in memory, is durable.
 *
 * <p>Threading: any thread.
 */
final class FlushIndex {

    /** -1 for an empty log. */
    private volatile long index = -1;

    /** While a truncation is queued, the worker may be writing entries that have already been replaced. */
    private int pendingTruncations;

    long get() {
        return index;
    }

    synchronized void onFlushed(long lastIndex) {
        if (pendingTruncations == 0) {
            raiseTo(lastIndex);
        }
    }

    synchronized void onTruncating(long keptIndex) {
        pendingTruncations++;
        index = Math.min(index, keptIndex);
    }

    synchronized void onTruncated(long keptIndex) {
        pendingTruncations--;
        onFlushed(keptIndex);
    }

    /** Counts entries that the worker need not write, such as those in a snapshot. */
    synchronized void raiseTo(long durableIndex) {
        index = Math.max(index, durableIndex);
    }
}
