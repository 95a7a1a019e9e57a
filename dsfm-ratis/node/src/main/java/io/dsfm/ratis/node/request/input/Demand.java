package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.network.gateway.OutcomeSink;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides how far each sender may exceed the limit of {@link Admission}. The less it has asked for lately, the further, so a heavy
 * sender leaves room for a light one. The longer it has been refused, the further too, so equal senders take turns.
 *
 * <p>Threading: one thread at a time.
 */
final class Demand {

    static final int SHARE_MAX = 3;

    /** How long a sender's requests and refusals are remembered. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Wait(long firstRefusedNanos, long lastRefusedNanos) {}

    private final Map<OutcomeSink, Long> asked = new HashMap<>();

    /** The senders that have been refused since they were last admitted, with the longest wait first. */
    private final Map<OutcomeSink, Wait> waits = new LinkedHashMap<>();

    private long totalAsked;
    private long periodStartNanos;

    void expire(long nowNanos) {
        if (!asked.isEmpty() && nowNanos - periodStartNanos >= PERIOD_NANOS) {
            asked.clear();
            totalAsked = 0;
        }
        if (waits.isEmpty()) {
            return;
        }
        Iterator<Wait> longest = waits.values().iterator();
        while (longest.hasNext() && nowNanos - longest.next().lastRefusedNanos() >= PERIOD_NANOS) {
            longest.remove();
        }
    }

    /** Records the calls or bytes that the sender asks for, and returns a factor between 1 and 2. */
    double share(OutcomeSink sender, long amount, long nowNanos) {
        if (asked.isEmpty()) {
            periodStartNanos = nowNanos;
        }
        long own = asked.merge(sender, amount, Long::sum);
        totalAsked += amount;
        double average = (double) totalAsked / asked.size();
        return 1 + average / (average + own);
    }

    /** Returns a further share of up to 1, which the sender with the longest wait gets. */
    double seniority(OutcomeSink sender, long nowNanos) {
        Wait own = waits.get(sender);
        if (own == null) {
            return 0;
        }
        long longestNanos = nowNanos - waits.values().iterator().next().firstRefusedNanos();
        return (double) (nowNanos - own.firstRefusedNanos()) / Math.max(longestNanos, PERIOD_NANOS);
    }

    /** Returns 0 unless the sender's last request was refused. */
    long sinceRefusalNanos(OutcomeSink sender, long nowNanos) {
        Wait own = waits.get(sender);
        return own == null ? 0 : nowNanos - own.lastRefusedNanos();
    }

    void onAdmitted(OutcomeSink sender) {
        waits.remove(sender);
    }

    void onRefused(OutcomeSink sender, long nowNanos) {
        Wait before = waits.get(sender);
        waits.put(sender, new Wait(before == null ? nowNanos : before.firstRefusedNanos(), nowNanos));
    }
}
