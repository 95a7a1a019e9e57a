package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Settings;
import java.util.function.LongSupplier;

/**
 * Decides which of a replica's periodic state digests are taken, and observes their cost. The decision is not
 * part of the replicated state.
 *
 * <p>Threading: called on the replica's thread.
 */
@FunctionalInterface
public interface StateDigests {

    /** Takes a digest at every multiple of {@link Settings#digestInterval}. */
    StateDigests ALL = sequence -> true;

    /** For a replica whose outcomes are not compared. */
    StateDigests NONE = sequence -> false;

    /** Whether to take the digest at a sequence that is a multiple of the interval. */
    boolean isDue(long sequence);

    /** Whether a digest is known to take long enough to delay results. */
    default boolean areSlow() {
        return false;
    }

    /** Runs the state machine's digest, for whatever purpose, and returns it. */
    default long measure(LongSupplier digest) {
        return digest.getAsLong();
    }
}
