package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.replica.StateDigests;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Takes the periodic state digests that a replay compares with those in the log. If they are slow, it takes only those at ever
 * rounder sequences, as the nodes did.
 *
 * <p>Threading: the replay's thread.
 */
final class ReplayDigests implements StateDigests {
    /** Whenever digests have taken this long, their share of the time is checked. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int TIME_PER_COST_MIN = 10;

    private long stride = 1;
    private long sinceNanos = System.nanoTime();
    private long costNanos;

    @Override
    public boolean isDue(long sequence) {
        if (sequence % stride != 0) {
            return false;
        }
        if (costNanos >= ROUND_NANOS) {
            long nowNanos = System.nanoTime();
            stride *= costNanos * TIME_PER_COST_MIN > nowNanos - sinceNanos ? 2 : 1;
            sinceNanos = nowNanos;
            costNanos = 0;
        }
        return true;
    }

    @Override
    public long measure(LongSupplier digest) {
        long startNanos = System.nanoTime();
        long value = digest.getAsLong();
        costNanos += System.nanoTime() - startNanos;
        return value;
    }
}
