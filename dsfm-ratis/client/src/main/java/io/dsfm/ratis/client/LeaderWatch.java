package io.dsfm.ratis.client;

import java.util.concurrent.TimeUnit;

/**
 * Detects a dead, suspended or partitioned leader, in three steps. A silent leader is pinged. If the ping is not
 * answered, the other nodes are asked who the leader is. If no request completes for a long time, they are asked again
 * and all requests are resent.
 *
 * <p>Threading: single-threaded; reads no clock.
 */
final class LeaderWatch {

    /** With requests in flight: ping the leader after this much silence. */
    private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** With requests in flight: start a search if the ping is unanswered for this long. */
    private static final long SUSPICION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** With requests in flight: search and resend everything after this long without progress. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** Without requests in flight: the ping interval. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private boolean due;
    /** When the last response arrived, or when the client last went from idle to busy. */
    private long progressNanos;

    /** Records whether any responses are outstanding. */
    void onDue(boolean answersDue, long nowNanos) {
        if (answersDue && !due) {
            progressNanos = nowNanos;
        }
        due = answersDue;
    }

    boolean isDue() {
        return due;
    }

    void onProgress(long nowNanos) {
        progressNanos = nowNanos;
    }

    /** Takes the step that is due, if any. Returns whether the caller must resend all requests. */
    boolean check(NodeLink leader, LeaderSearch search, long nowNanos) {
        if (due && nowNanos >= progressNanos + STALL_NANOS) {
            search.start(nowNanos);
            progressNanos = nowNanos;
            return true;
        }
        if (nowNanos >= checkNanos(leader, search.isSearching())) {
            if (leader.askedNanos() == NodeLink.NOT_ASKED) {
                leader.ping(nowNanos);
            } else {
                search.start(nowNanos);
            }
        }
        return false;
    }

    /** When {@link #check} next has work. */
    long dueNanos(NodeLink leader, boolean searching) {
        long check = checkNanos(leader, searching);
        return due ? Math.min(check, progressNanos + STALL_NANOS) : check;
    }

    private long checkNanos(NodeLink leader, boolean searching) {
        if (leader.askedNanos() == NodeLink.NOT_ASKED) {
            return due
                    ? Math.max(leader.heardNanos(), progressNanos) + SILENCE_NANOS
                    : leader.heardNanos() + IDLE_NANOS;
        }
        return due && !searching ? leader.askedNanos() + SUSPICION_NANOS : ClientClock.NEVER;
    }
}
