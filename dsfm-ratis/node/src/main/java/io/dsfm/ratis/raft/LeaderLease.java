package io.dsfm.ratis.raft;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when each follower last acknowledged this leader. While a majority has done so recently, no election timeout
 * can have produced another leader. Fast failover and leadership transfer can, so no query relies on this.
 *
 * <p>Threading: any thread.
 */
public final class LeaderLease {

    private final int others;
    /** The followers that count towards the majority; null for all. */
    private volatile @Nullable Set<String> voters;

    /** For each follower, the send time of the newest request that it has acknowledged. */
    private final Map<String, AtomicLong> heardNanos = new ConcurrentHashMap<>();

    public LeaderLease(int others) {
        this.others = others;
    }

    public void onVoters(Set<String> nodes) {
        voters = Set.copyOf(nodes);
    }

    public void onHeard(String follower, long sentNanos) {
        AtomicLong heard = heardNanos.get(follower);
        if (heard == null) {
            heard = heardNanos.computeIfAbsent(follower, unused -> new AtomicLong(sentNanos));
        }
        heard.accumulateAndGet(sentNanos, (one, other) -> one - other > 0 ? one : other);
    }

    /** Discards all acknowledgements when this node gains or loses leadership. */
    public void reset() {
        heardNanos.clear();
    }

    /** Whether a majority, including this node, has acknowledged a request sent within the last {@code validNanos}. */
    public boolean isHeld(long nowNanos, long validNanos) {
        return ageNanos(nowNanos) <= validNanos;
    }

    /** The age of the newest request acknowledged by a majority, or {@link Long#MAX_VALUE} if there is none. */
    public long ageNanos(long nowNanos) {
        Set<String> counted = voters;
        long[] ages = new long[counted == null ? others : counted.size()];
        Arrays.fill(ages, Long.MAX_VALUE);
        int i = 0;
        for (Map.Entry<String, AtomicLong> heard : heardNanos.entrySet()) {
            if (i < ages.length && (counted == null || counted.contains(heard.getKey()))) {
                ages[i++] = nowNanos - heard.getValue().get();
            }
        }
        Arrays.sort(ages);
        int needed = (ages.length + 1) / 2;
        return needed == 0 ? 0 : ages[needed - 1];
    }
}
