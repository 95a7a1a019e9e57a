package io.dsfm.ratis.core.fault.recovery;

/**
 * Tells slow work from hung work, by how long a count of its steps has not changed.
 *
 * <p>Threading: one thread.
 */
public final class Headway {
    private long steps = Long.MIN_VALUE;
    private long sinceNanos;

    /** Takes the current count, and returns for how long it has been seen with that value. */
    public long idleNanos(long currentSteps, long nowNanos) {
        if (currentSteps != steps) {
            steps = currentSteps;
            sinceNanos = nowNanos;
        }
        return nowNanos - sinceNanos;
    }
}
