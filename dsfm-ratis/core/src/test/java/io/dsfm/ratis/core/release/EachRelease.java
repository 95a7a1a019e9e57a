package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.Outcomes;

/** Receives a gate's decisions outcome by outcome. */
public interface EachRelease extends ReleaseEffects {
    void release(Outcome outcome, boolean isProvisional);

    @Override
    default void release(OutcomeRun run, boolean isProvisional) {
        Outcomes.each(run).forEach(outcome -> release(outcome, isProvisional));
    }

    void confirm(Outcome outcome);

    @Override
    default void confirm(OutcomeRun run) {
        Outcomes.each(run).forEach(this::confirm);
    }

    void committed(Outcome outcome);

    @Override
    default void committed(OutcomeRun run) {
        Outcomes.each(run).forEach(this::committed);
    }
}
