package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.config.DurationText;
import io.dsfm.ratis.proto.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the other voters' offers, and decides which of them have been stable for long enough to lead.
 *
 * <p>A node must be healthy for the return delay. The delay doubles, up to an hour, with each of its <i>tries</i>: a
 * transfer to it, or an election that it has won. Leading for an hour clears them. So a node that keeps failing as the
 * leader eventually gets one try an hour. Every voter counts, because the failing node forgets.
 *
 * <p>Threading: any thread; non-blocking. The caller supplies the time.
 */
final class OfferTracker {

    /** How long an offer or a reply counts. Offers are repeated five times as often. */
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration DELAY_MAX = Duration.ofHours(1);
    /** Enough doublings to raise the shortest delay to the longest. */
    private static final int TRIES_MAX = 16;

    /** A longer silence restarts the wait. A shorter one may be this node's own pause. */
    private static final long SILENCE_NANOS = 3 * FRESH_NANOS;

    private final Duration delay;
    private final Map<String, Heard> offers = new HashMap<>();
    private final Map<String, Integer> tries = new HashMap<>();
    /** When this node last began a transfer to each node. */
    private final Map<String, Long> transferNanos = new HashMap<>();

    /** Empty until this node has seen one. */
    private String leader = "";

    private long leaderSinceNanos;
    /** The target of a transfer, whose try is already counted. */
    private @Nullable String target;

    /** A node's latest offer, when it arrived, and since when its offers have arrived without a silence. */
    private record Heard(Peer.LeaderOffer offer, long lastNanos, long sinceNanos) {}

    OfferTracker(Duration delay) {
        this.delay = delay;
    }

    synchronized void onOffer(String node, Peer.LeaderOffer offer, long nowNanos) {
        Heard before = offers.get(node);
        boolean isContinued = before != null && nowNanos - before.lastNanos() <= SILENCE_NANOS;
        offers.put(node, new Heard(offer, nowNanos, isContinued ? before.sinceNanos() : nowNanos));
    }

    /** Called periodically while there is a leader. */
    synchronized void onLeader(String node, long nowNanos) {
        if (!node.equals(leader)) {
            // The leader that this node finds at its start may have led for any time.
            if (!leader.isEmpty() && !node.equals(target)) {
                countTry(node);
            }
            target = null;
            leader = node;
            leaderSinceNanos = nowNanos;
        } else if (nowNanos - leaderSinceNanos >= DELAY_MAX.toNanos()) {
            tries.remove(node);
        }
    }

    /** Counts the try in advance, since the transfer may fail, or the node may crash before it is seen to lead. */
    synchronized void onTransfer(String node, long nowNanos) {
        countTry(node);
        target = node;
        transferNanos.put(node, nowNanos);
    }

    private void countTry(String node) {
        tries.merge(node, 1, (before, one) -> Math.min(before + one, TRIES_MAX));
    }

    /** Forgets all other nodes. */
    synchronized void onVoters(Collection<String> voters) {
        offers.keySet().retainAll(voters);
        tries.keySet().retainAll(voters);
        transferNanos.keySet().retainAll(voters);
    }

    /** Whether any voter has made an offer since this node started. */
    synchronized boolean hasOffers() {
        return !offers.isEmpty();
    }

    /** Returns the priorities of the nodes whose offers are fresh, ordered by node id. */
    synchronized Map<String, Integer> priorities(long nowNanos) {
        Map<String, Integer> priorities = new TreeMap<>();
        offers.forEach((node, heard) -> {
            if (nowNanos - heard.lastNanos() <= FRESH_NANOS) {
                priorities.put(node, heard.offer().getPriority());
            }
        });
        return priorities;
    }

    /**
     * Returns why one of the nodes in {@link #priorities} should not lead yet, or null if it may.
     *
     * @param active the leader, and the voters that reply to it
     */
    synchronized @Nullable String whyNot(String node, List<String> active, long nowNanos) {
        Heard heard = offers.get(node);
        Peer.LeaderOffer offer = heard.offer();
        if (!offer.hasHealthyNanos()) {
            return "it is not ready, low on disk space or heap, or about to be stopped";
        }
        if (!active.contains(node)) {
            return "it does not reply to the leader";
        }
        List<String> unreached = active.stream()
                .filter(voter -> !voter.equals(node) && !offer.getReachedList().contains(voter))
                .toList();
        if (!unreached.isEmpty()) {
            return "it cannot reach " + String.join(", ", unreached);
        }
        Duration backoff = backoff(node);
        if (offer.getHealthyNanos() < backoff.toNanos()) {
            return "it has not yet been healthy for " + DurationText.format(backoff);
        }
        if (nowNanos - heard.sinceNanos() < delay.toNanos()) {
            return "it has not yet been connected for " + DurationText.format(delay);
        }
        Long transferred = transferNanos.get(node);
        return transferred != null && nowNanos - transferred < backoff.toNanos()
                ? "the last transfer to it began less than " + DurationText.format(backoff) + " ago"
                : null;
    }

    private Duration backoff(String node) {
        Duration doubled = delay.multipliedBy(1L << tries.getOrDefault(node, 0));
        return doubled.compareTo(DELAY_MAX) < 0 ? doubled : DELAY_MAX;
    }
}
