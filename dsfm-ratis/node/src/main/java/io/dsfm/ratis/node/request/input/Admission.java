package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.network.gateway.OutcomeSink;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides how many new calls a leader takes, so that results lag by about {@link #TARGET_NANOS} at any load. The others are
 * refused, and wait in their clients, where a call can still be given up.
 *
 * <p>Slow calls show in the {@link Backlog}. A slow link or disk shows as a standing queue, from which every entry has left late
 * for a while. A burst or a pause is neither. The less a sender has asked for lately, the further it may exceed the target, up to
 * twice. A heavy sender therefore leaves room for a light one.
 *
 * <p>Threading: any thread.
 *
 * <p>Source: Nichols and Jacobson, "Controlling Queue Delay" (2012).
 */
final class Admission {

    static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** However slow the calls are, the next one must be waiting when one ends. */
    private static final int CALLS_MIN = 2;

    private static final int SHARE_MAX = 2;

    /** A queue this many times the limit was admitted before the cost of its calls was known. */
    private static final int EXCESS = 2 * SHARE_MAX;

    /** How long the senders' demand is remembered. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Backlog backlog;
    private final InputQueue queue;
    /** During a standing queue, enough entries to refill the pipeline. */
    private final int entriesMax;

    private final Map<OutcomeSink, Long> demand = new HashMap<>();
    private long totalDemand;
    private long periodStartNanos;

    private long sojournNanos;
    private long lateSinceNanos;
    private boolean isStanding;

    Admission(Backlog backlog, InputQueue queue, int entriesMax) {
        this.backlog = backlog;
        this.queue = queue;
        this.entriesMax = entriesMax;
    }

    /** Returns how many of the sender's {@code count} requests may be new calls. */
    synchronized int room(OutcomeSink sender, int count, long nowNanos) {
        double limit = callsMax(nowNanos);
        long calls = backlog.calls() + queue.calls();
        int entries = isStanding ? queue.entries() : 0;
        if (!demand.isEmpty() && nowNanos - periodStartNanos >= PERIOD_NANOS) {
            demand.clear();
            totalDemand = 0;
        }
        if (calls + count <= limit && entries < entriesMax) {
            return count;
        }
        double share = share(sender, count, nowNanos);
        if (entries >= entriesMax * share) {
            return 0;
        }
        return (int) Math.max(0, Math.min(count, Math.ceil(limit * share) - calls));
    }

    private double callsMax(long nowNanos) {
        return Math.max(CALLS_MIN, TARGET_NANOS / backlog.nanosPerCall(nowNanos));
    }

    /** Records the demand, and returns a factor between 1 and {@link #SHARE_MAX}. */
    private double share(OutcomeSink sender, int count, long nowNanos) {
        if (demand.isEmpty()) {
            periodStartNanos = nowNanos;
        }
        long own = demand.merge(sender, (long) count, Long::sum);
        totalDemand += count;
        double average = (double) totalDemand / demand.size();
        return 1 + average / (average + own);
    }

    /** An entry has left the queue, after its first input has waited this long. */
    synchronized void onDequeued(long waitedNanos, long nowNanos) {
        if (sojournNanos <= TARGET_NANOS) {
            lateSinceNanos = nowNanos;
        }
        sojournNanos = waitedNanos;
        isStanding = waitedNanos > TARGET_NANOS && nowNanos - lateSinceNanos >= TARGET_NANOS;
    }

    /** Whether the whole queue should be refused, because it would wait far longer than the target. */
    synchronized boolean isExcessive(long nowNanos) {
        return queue.calls() > EXCESS * CALLS_MIN && queue.calls() > EXCESS * callsMax(nowNanos);
    }

    /** About how long an admitted call waits for its execution. */
    synchronized long lagNanos(long nowNanos) {
        double calls = Math.min((double) backlog.calls() + queue.calls(), SHARE_MAX * callsMax(nowNanos));
        long predictedNanos = (long) ((calls + 1) * backlog.nanosPerCall(nowNanos));
        // A longer wait was a pause, or the burst that began the overload.
        long seenNanos = Math.min(sojournNanos + backlog.waitedNanos(), EXCESS * TARGET_NANOS);
        return Math.max(predictedNanos, seenNanos);
    }
}
