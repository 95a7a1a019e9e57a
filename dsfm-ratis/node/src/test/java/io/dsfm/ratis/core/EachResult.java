package io.dsfm.ratis.core;

/** Receives an arbiter's results one by one. */
public interface EachResult extends ArbiterEffects {
    void first(Outcome outcome);

    @Override
    default void first(OutcomeRun results) {
        Outcomes.each(results).forEach(this::first);
    }
}
