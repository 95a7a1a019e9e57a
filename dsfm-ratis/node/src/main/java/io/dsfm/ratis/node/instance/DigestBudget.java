package io.dsfm.ratis.node.instance;

import java.util.concurrent.TimeUnit;

/**
 * Limits the share of time that digests take. Each digest uses up a hundred times its duration.
 *
 * <p>Threading: guarded by its owner.
 */
final class DigestBudget {

    private static final int TIME_PER_COST = 100;
    /** Unused time that carries over, so that one preempted digest does not suppress the next. */
    private static final long CREDIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long freeAtNanos;
    private long lastChargeNanos;

    DigestBudget(long nowNanos) {
        freeAtNanos = nowNanos - CREDIT_NANOS;
    }

    boolean allows(long nowNanos) {
        return nowNanos - freeAtNanos >= 0;
    }

    void charge(long costNanos, long nowNanos) {
        lastChargeNanos = TIME_PER_COST * costNanos;
        freeAtNanos = nowNanos + Math.max(freeAtNanos - nowNanos, -CREDIT_NANOS) + lastChargeNanos;
    }

    /** The time that the last digest has used up. */
    long lastChargeNanos() {
        return lastChargeNanos;
    }
}
