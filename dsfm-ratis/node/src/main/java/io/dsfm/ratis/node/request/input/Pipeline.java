package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The entries that this leader has appended and whose results are not released yet. Decides whether another may follow.
 *
 * <p>Pipelining hides latency only while entries do not queue. During {@link Congestion}, a small entry would only add
 * its fixed cost to the queue, so its inputs wait for a release or for more inputs.
 *
 * <p>Nor does an entry help while the leader is executing an earlier one. Its inputs could not start yet, and its checkpoint
 * would cover only a part of the earlier entry. Both wait, and then share one entry.
 *
 * <p>Threading: any thread.
 */
final class Pipeline {

    /** During congestion, a new entry needs this many inputs, or this many bytes, for each entry in flight. */
    static final int WORTHWHILE_INPUTS = 32;

    static final int WORTHWHILE_BYTES = 32 << 10;

    /** Nothing waits for an entry that is older than this. At that spacing, the cost of entries is negligible. */
    static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Entry(EntryId id, int bytes, long appendedNanos) {}

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private final Congestion congestion = new Congestion();
    private final int limit;
    private final ByteWindow window;

    private long inFlightBytes;
    /** The last entry that has more than a checkpoint. */
    private long lastWorkIndex;

    private long lastAppendedNanos;

    Pipeline(int limit, ByteWindow window) {
        this.limit = limit;
        this.window = window;
    }

    /** Adds an appended entry. Within a term, entries must be added in index order. */
    synchronized void add(EntryId entry, int bytes, boolean hasWork, long appendedNanos) {
        entries.add(new Entry(entry, bytes, appendedNanos));
        inFlightBytes += bytes;
        lastWorkIndex = hasWork ? entry.index() : lastWorkIndex;
        lastAppendedNanos = appendedNanos;
    }

    /** Drops the entries of other terms. They may have been truncated, and would then never be released. */
    synchronized void onTerm(long term) {
        while (!entries.isEmpty() && entries.element().id().term() != term) {
            inFlightBytes -= entries.remove().bytes();
        }
    }

    /** Drops the entries up to {@code throughIndex}, inclusive. */
    synchronized void onReleased(long throughIndex, long nowNanos) {
        while (!entries.isEmpty() && entries.element().id().index() <= throughIndex) {
            Entry entry = entries.remove();
            long latencyNanos = nowNanos - entry.appendedNanos();
            congestion.onLatency(latencyNanos, nowNanos);
            window.onReleased(entry.bytes(), inFlightBytes, latencyNanos, nowNanos);
            inFlightBytes -= entry.bytes();
        }
    }

    /** See {@link Congestion#baseNanos}. */
    synchronized long baseNanos() {
        return congestion.baseNanos();
    }

    synchronized boolean isFull() {
        return entries.size() >= limit || inFlightBytes >= window.bytes();
    }

    /** Whether an entry without calls may pass a full {@link ByteWindow}. */
    synchronized boolean isFullOnlyByBytes() {
        return entries.size() < limit && inFlightBytes >= window.bytes();
    }

    synchronized long inFlightBytes() {
        return inFlightBytes;
    }

    /** The size of the {@link ByteWindow} while the link is slow, and otherwise infinity. */
    synchronized double slowLinkBytes(long nowNanos) {
        return window.isLinkSlow(nowNanos) ? (double) window.bytes() : Double.POSITIVE_INFINITY;
    }

    /** Whether an entry of this size should wait although the pipeline may have room. */
    synchronized boolean holdsBack(int inputs, long bytes, long nowNanos) {
        return inputs < entries.size() * WORTHWHILE_INPUTS
                && bytes < (long) entries.size() * WORTHWHILE_BYTES
                && congestion.isCongested()
                && nowNanos - holdEndNanos() < 0;
    }

    /** Whether the next entry should wait, because the leader has executed only those through {@code executedIndex}. */
    synchronized boolean awaitsExecution(long executedIndex, long nowNanos) {
        return executedIndex < lastWorkIndex && nowNanos - holdEndNanos() < 0;
    }

    /** When any hold ends at the latest. */
    synchronized long holdEndNanos() {
        return lastAppendedNanos + HOLD_NANOS;
    }
}
