package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.Outcomes;

/** Receives an arbiter's results one by one. */
public interface EachResult extends ArbiterEffects {
    void first(Outcome outcome);

    @Override
    default void first(OutcomeRun results) {
        Outcomes.each(results).forEach(this::first);
    }
}
