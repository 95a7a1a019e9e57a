package io.dsfm.ratis.node.election;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts leader changes and elections won since this node started.
 *
 * <p>Threading: {@link #onLeaderChanged} by one thread at a time; the rest by any thread.
 */
public final class LeaderChangeCounter {

    private final AtomicLong changes = new AtomicLong();
    private final AtomicLong electionsWon = new AtomicLong();
    private volatile String last = "";

    /** Records the current leader; an empty id means that there is none. */
    public void onLeaderChanged(String node) {
        if (!node.isEmpty() && !node.equals(last)) {
            last = node;
            changes.incrementAndGet();
        }
    }

    public void onElected() {
        electionsWon.incrementAndGet();
    }

    /** Returns how often a different node has become the leader. */
    public long changes() {
        return changes.get();
    }

    public long electionsWon() {
        return electionsWon.get();
    }
}
