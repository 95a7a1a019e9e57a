package io.dsfm.ratis.support.disk;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the calls of one kind that go to the disk, so that the {@link DiskWatch} notices when none of them returns.
 *
 * <p>Threading: any thread calls {@link #begin} and {@link #end}; only the watch calls {@link #check}.
 */
public final class DiskCalls {

    private static final long NONE_PENDING = -1;

    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();

    /** The value of {@code ended} at the last check, if a call was pending then. */
    private long endedBefore = NONE_PENDING;

    private int waitedChecks;

    private volatile long begunNanos;
    private volatile long lastNanos;

    public void begin() {
        begunNanos = System.nanoTime();
        begun.incrementAndGet();
    }

    public void end() {
        lastNanos = System.nanoTime() - begunNanos;
        ended.incrementAndGet();
    }

    /** How long the last call took, if the calls do not overlap. */
    long lastNanos() {
        return lastNanos;
    }

    long ended() {
        return ended.get();
    }

    /** Returns for how many checks calls have been pending without any of them ending. */
    int check() {
        long endedNow = ended.get();
        waitedChecks = endedNow == endedBefore ? waitedChecks + 1 : 0;
        endedBefore = begun.get() > endedNow ? endedNow : NONE_PENDING;
        return waitedChecks;
    }
}
