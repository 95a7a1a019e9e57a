package io.dsfm.ratis.core.base.member;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a question to several nodes, which may be repeated. Each node has at most one request in flight, and its latest reply counts.
 *
 * <p>Threading: any thread.
 */
public final class VoterPoll<R> {
    private final Map<String, R> lastReplies = new TreeMap<>();
    private final Set<String> inFlight = new HashSet<>();

    /** The nodes whose last request has failed. */
    private final Set<String> failed = new HashSet<>();

    /** Returns whether the node may be asked now. Its request must then end in {@link #onEnded}. */
    public synchronized boolean tryBegin(String node) {
        return inFlight.add(node);
    }

    /** Takes a node's reply, which is null if the request has failed. */
    public synchronized void onEnded(String node, @Nullable R reply) {
        inFlight.remove(node);
        if (reply == null) {
            failed.add(node);
        } else {
            failed.remove(node);
            lastReplies.put(node, reply);
        }
    }

    /** Returns the replies of the nodes whose last request has succeeded, by node. */
    public synchronized Map<String, R> replies() {
        Map<String, R> current = lastReplies();
        current.keySet().removeAll(failed);
        return current;
    }

    /** Like {@link #replies}, including those of nodes that have failed since. */
    public synchronized Map<String, R> lastReplies() {
        return new TreeMap<>(lastReplies);
    }

    public synchronized boolean hasFailed(String node) {
        return failed.contains(node);
    }

    public synchronized Set<String> inFlight() {
        return Set.copyOf(inFlight);
    }
}
