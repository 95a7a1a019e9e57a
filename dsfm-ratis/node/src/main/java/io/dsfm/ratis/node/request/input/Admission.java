package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.network.gateway.OutcomeSink;
import java.util.concurrent.TimeUnit;

/**
 * Decides how many new calls a leader takes, so that results lag by about {@link #TARGET_NANOS} at any load. The others are
 * refused, and wait in their clients, where a call can still be given up.
 *
 * <p>Slow calls show in the {@link Backlog}. A slow link or disk shows as a standing queue, from which every entry has left late
 * for a while. A burst or a pause is neither. While a link is slow, the {@link ByteWindow} also limits the bytes. Each sender may exceed the limit by its share; see {@link Demand}.
 *
 * <p>A refusal stops a distant sender for a round trip. If the leader runs out of work meanwhile, the target rises by that time.
 *
 * <p>Threading: any thread.
 *
 * <p>Source: Nichols and Jacobson, "Controlling Queue Delay" (2012).
 */
final class Admission {

    static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** However slow the calls are, the next one must be waiting when one ends. */
    private static final int CALLS_MIN = 2;

    /** A queue this many times the limit was admitted before the cost of its calls was known. */
    private static final int EXCESS = Demand.SHARE_MAX + 1;

    private static final double RISE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

    /** The time constant with which a raised target falls again. */
    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A leader that has had work for less time may only be in a slow call, after which it catches up immediately. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Backlog backlog;
    private final InputQueue queue;
    private final Pipeline pipeline;
    /** During a standing queue, enough entries to refill the pipeline. */
    private final int entriesMax;

    private final Demand demand = new Demand();

    private double riseNanos;
    private long risenAtNanos;
    private long busySinceNanos;

    private long sojournNanos;
    private long lateSinceNanos;
    private boolean isStanding;

    /** The largest call since the link became slow. The limit on bytes leaves room for another beside it. */
    private double callBytesMax;

    Admission(Backlog backlog, InputQueue queue, Pipeline pipeline, int entriesMax) {
        this.backlog = backlog;
        this.queue = queue;
        this.pipeline = pipeline;
        this.entriesMax = entriesMax;
    }

    /** Returns how many of the sender's {@code count} requests, of {@code callBytes} on average, may be new calls. */
    synchronized int room(OutcomeSink sender, int count, double callBytes, long nowNanos) {
        demand.expire(nowNanos);
        long calls = backlog.calls() + queue.calls();
        if (calls == 0) {
            onIdle(demand.sinceRefusalNanos(sender, nowNanos), nowNanos);
        }
        int room = roomBeside(calls, sender, count, callBytes, nowNanos);
        if (room > 0) {
            demand.onAdmitted(sender);
        }
        if (room < count) {
            demand.onRefused(sender, nowNanos);
        }
        return room;
    }

    private void onIdle(long sinceRefusalNanos, long nowNanos) {
        if (sinceRefusalNanos == 0) {
            busySinceNanos = nowNanos;
            return;
        }
        long wastedNanos = Math.min(sinceRefusalNanos, backlog.sinceResultNanos(nowNanos));
        riseNanos = Math.min(RISE_NANOS_MAX, riseNanos(nowNanos) + (double) wastedNanos);
        risenAtNanos = nowNanos;
    }

    private double riseNanos(long nowNanos) {
        return riseNanos == 0 ? 0 : riseNanos * Math.exp(-Math.max(0, nowNanos - risenAtNanos) / DECAY_NANOS);
    }

    private int roomBeside(long calls, OutcomeSink sender, int count, double callBytes, long nowNanos) {
        double limit = callsMax(nowNanos);
        double bytesLimit = bytesMax(callBytes, nowNanos);
        long bytes = Double.isInfinite(bytesLimit) ? 0 : pipeline.inFlightBytes() + queue.payloadBytes();
        int entries = isStanding ? queue.entries() : 0;
        if (calls + count <= limit && entries < entriesMax && bytes + count * callBytes <= bytesLimit) {
            return count;
        }
        long asked = Double.isInfinite(bytesLimit) ? count : (long) (count * callBytes); // whichever is scarce
        double share = demand.share(sender, asked, nowNanos);
        if (entries >= entriesMax * share) {
            return 0;
        }
        // Not for entries: on a slow link or disk, even a bulk sender waits long between two of them.
        double shareOfCalls = share + demand.seniority(sender, nowNanos);
        double roomForCalls = Math.ceil(limit * shareOfCalls) - calls;
        double roomForBytes = (bytesLimit * shareOfCalls - bytes) / callBytes;
        return (int) Math.max(0, Math.min(count, Math.min(roomForCalls, roomForBytes)));
    }

    private double bytesMax(double callBytes, long nowNanos) {
        double windowBytes = pipeline.slowLinkBytes(nowNanos);
        callBytesMax = Double.isInfinite(windowBytes) ? 0 : Math.max(callBytesMax, callBytes);
        return Math.max(windowBytes, callBytesMax);
    }

    private double callsMax(long nowNanos) {
        return Math.max(CALLS_MIN, (TARGET_NANOS + riseNanos(nowNanos)) / backlog.nanosPerCall(nowNanos));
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
        return queue.calls() > EXCESS * CALLS_MIN
                && (queue.calls() > EXCESS * callsMax(nowNanos)
                        || queue.payloadBytes() > EXCESS * bytesMax(0, nowNanos));
    }

    /** About how long an admitted call waits for its execution. It is 0 until the load has lasted, so that no client gives up sooner. */
    synchronized long lagNanos(long nowNanos) {
        if (nowNanos - busySinceNanos < LASTING_NANOS) {
            return 0;
        }
        double calls = Math.min((double) backlog.calls() + queue.calls(), Demand.SHARE_MAX * callsMax(nowNanos));
        long predictedNanos = (long) ((calls + 1) * backlog.nanosPerCall(nowNanos));
        // A longer wait was a pause, or the burst that began the overload.
        long seenNanos = Math.min(sojournNanos + backlog.waitedNanos(), EXCESS * TARGET_NANOS);
        return Math.max(predictedNanos, seenNanos);
    }
}
