package io.dsfm.sample.matching.naive;

import io.dsfm.sample.matching.MatchingProvider;
import io.dsfm.statemachine.StateMachine;

/** Creates instances of the variant {@code naive}, which only the tests have. */
public final class NaiveProvider implements MatchingProvider {

    @Override
    public String variant() {
        return "naive";
    }

    @Override
    public StateMachine create() {
        return new NaiveMatchingEngine();
    }
}
