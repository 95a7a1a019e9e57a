package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;

/** Receives an {@link Arbiter}'s decisions. Called synchronously from the arbiter's methods, in order. */
public interface ArbiterEffects {

    /** Delivers the outcomes chosen as results, once per position and in position order. */
    void first(OutcomeRun results);

    void divergence(Divergence divergence);

    /**
     * Reports that an instance contradicts a result, which only the group can judge. Its {@link #quarantine} follows.
     *
     * @param own the instance's outcome at which that showed
     * @param isFirst whether all its earlier outcomes were compared, and agreed
     */
    default void dissent(int instance, Outcome own, CheckpointAt result, boolean isFirst) {}

    /** Requests a rebuild of an instance, which then returns through {@link Arbiter#tryReadmit}. */
    void quarantine(int instance, QuarantineReason reason);

    /** Reports that results are halted: instances disagree at {@code position} and no outcome has a majority. */
    void halted(long position);

    /** Reports a fallback at an undecided position, on which {@link #rule} may be called later. */
    default void onFallback(Outcome fallback) {}

    /**
     * Rules on a fallback at the first undecided position. The default suits a node without peers.
     *
     * @param isUnanimous whether all trusted instances have failed on the input; if not, the arbiter waits for them
     */
    default FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
        return FallbackRuling.ACCEPT;
    }
}
