package io.dsfm.ratis.stored.replay;

import org.jspecify.annotations.Nullable;

/** The first difference that a replay found. */
public sealed interface Difference {

    /** Returns the sequence of the differing input, or an upper bound for it. */
    long sequence();

    /** Two variants differ on one input of the entry at {@code index}. */
    record BetweenVariants(long sequence, long index, ReplayedInput input, Aspect what, Side first, Side second)
            implements Difference {}

    /**
     * A variant's outputs differ from the results that the group released.
     *
     * @param agreedSequence the last sequence at which they were found equal
     * @param sequence the first checkpoint at which they differ
     * @param digest the digest of the variant's outputs through {@code sequence}
     * @param releasedDigest the digest of the released results through {@code sequence}
     */
    record FromReleased(String variant, long agreedSequence, long sequence, long digest, long releasedDigest)
            implements Difference {}

    /** A variant's outputs match, but its state after {@code sequence} differs from the digest in the log. */
    record FromAgreedState(String variant, long sequence, long agreedDigest) implements Difference {}

    enum Aspect {
        /** The reply, the events, the sent calls, or the timers scheduled and cancelled. */
        OUTPUT,
        /** The state after the input, although the outputs are equal. */
        STATE,
        /** One or both variants threw an exception, or only one produced a fallback. */
        FAILURE
    }

    /**
     * One variant's side of a difference.
     *
     * @param output the output, encoded for {@link io.dsfm.ratis.core.base.replica.OutputReader}; null if there was none
     * @param sentCalls the description of the calls that the input has sent
     * @param digest the state digest after the input; 0 if the variant threw
     * @param thrown the exception as text, or null
     */
    record Side(
            String variant,
            byte @Nullable [] output,
            byte[] sentCalls,
            long digest,
            @Nullable String thrown) {}
}
