package io.dsfm.export;

import java.util.ArrayDeque;

/**
 * Internal: measures the lag as the time since the sink was last known to have all of the group's results. That knowledge needs
 * answers from both, so the lag grows while either is down.
 *
 * <p>Threading: thread-safe.
 */
public final class LagTracker {

    /** A sink that was caught up this recently still counts as caught up, because it is checked only periodically. */
    private static final long CURRENT_MILLIS = 3_000;

    private static final long SAMPLE_MILLIS = 250;
    private static final int SAMPLES_MAX = 16_384;

    /** The group's newest sequence at times that the sink has not reached yet, oldest first. */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    private long head;
    /** The sink's position, or -1 until it is known. */
    private long sequence = -1;

    private long completeMillis;
    /** Whether {@code completeMillis} is more than a guess. */
    private boolean isMeasured;

    private record Sample(long millis, long head) {}

    /** Starts to count the lag at this time. */
    public LagTracker(long nowMillis) {
        completeMillis = nowMillis;
    }

    /** The group had no later result at this time. */
    public synchronized void onHead(long newest, long nowMillis) {
        head = newest;
        Sample last = samples.peekLast();
        if (last != null && nowMillis - last.millis() < SAMPLE_MILLIS) {
            return;
        }
        if (last != null && (last.head() == newest || samples.size() == SAMPLES_MAX)) {
            samples.removeLast();
        }
        samples.add(new Sample(nowMillis, newest));
    }

    /** The sink has just confirmed its position. */
    public synchronized void onPosition(long position) {
        sequence = position;
        while (!samples.isEmpty() && samples.getFirst().head() <= position) {
            advance(samples.removeFirst().millis());
        }
    }

    /** The sink has all results up to one with this log time, which also dates a backlog from before the start. */
    synchronized void onWritten(long logMillis) {
        advance(logMillis);
    }

    private void advance(long millis) {
        completeMillis = isMeasured ? Math.max(completeMillis, millis) : millis;
        isMeasured = true;
    }

    /** Returns the number of results that the sink lacks. */
    public synchronized long results() {
        return sequence < 0 ? 0 : Math.max(0, head - sequence);
    }

    /** Returns the lag, or 0 while the sink is caught up. */
    public synchronized long millis(long nowMillis) {
        long age = Math.max(0, nowMillis - completeMillis);
        return results() == 0 && age < CURRENT_MILLIS ? 0 : age;
    }
}
