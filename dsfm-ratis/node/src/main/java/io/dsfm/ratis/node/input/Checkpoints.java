package io.dsfm.ratis.node.input;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.node.release.Released;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Piggybacks checkpoints on entries. A checkpoint carries the digest of the leader's released results, against which
 * every instance checks its own outputs.
 *
 * <p>Threading: the input path's duty cycle.
 */
final class Checkpoints {

    private static final long INTERVAL_NANOS = 50_000_000L;

    private final LongSupplier nanoClock;
    private long lastNanos;
    private long lastSequence;

    Checkpoints(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.lastNanos = nanoClock.getAsLong() - INTERVAL_NANOS;
    }

    /** Adds a checkpoint if the interval has passed and there are new results. */
    void addIfDue(List<Input> batch, Released released) {
        long nowNanos = nanoClock.getAsLong();
        if (released.sequence() != lastSequence && nowNanos - lastNanos >= INTERVAL_NANOS) {
            lastNanos = nowNanos;
            lastSequence = released.sequence();
            batch.add(new Input.Checkpoint(released.sequence(), released.chainDigest()));
        }
    }
}
