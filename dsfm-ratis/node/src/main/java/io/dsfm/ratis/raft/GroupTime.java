package io.dsfm.ratis.raft;

/**
 * The time that the leader writes into the log and sends to followers with its heartbeats.
 *
 * <p>Threading: any thread; does not block.
 */
public interface GroupTime {

    long UNKNOWN = 0;

    /** Nanoseconds since the epoch, or {@link #UNKNOWN} to send no time. */
    long now();

    /** Adopts the time from a heartbeat. */
    void follow(long leaderNanos);
}
