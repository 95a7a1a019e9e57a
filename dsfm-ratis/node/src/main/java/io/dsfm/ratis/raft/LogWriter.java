package io.dsfm.ratis.raft;

import java.util.concurrent.CompletableFuture;

/**
 * Appends entries to the replicated log.
 *
 * <p>Threading: one thread at a time, from the input path. Entries are appended in call order.
 */
public interface LogWriter {

    enum Fate {
        /** The entry is committed. */
        COMMITTED,
        /** The entry was not appended: too many are in flight, or the leader is not ready. */
        REFUSED,
        /** The entry may or may not be in the log: the node lost leadership or is shutting down. */
        UNKNOWN
    }

    /** The outcome of an append, with the entry's index if it is committed and 0 otherwise. */
    record Appended(Fate fate, long index) {}

    /** Whether this node is the leader, ready or not. */
    boolean isLeader();

    long term();

    /** Whether this node is the leader and has applied all entries of earlier terms. */
    boolean isLeaderReady();

    /**
     * Appends an entry.
     *
     * @param entry must not be modified afterwards
     * @param isUrgent whether a result waits for replication regardless of the group's release level
     * @return the outcome; never completes exceptionally. It may complete on a Raft thread, so callbacks must not block.
     */
    CompletableFuture<Appended> append(byte[] entry, boolean isUrgent);
}
