package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.MatchingProvider;
import io.dsfm.statemachine.StateMachine;

/** Creates instances of the variant {@code tree}. */
public final class TreeProvider implements MatchingProvider {

    @Override
    public String variant() {
        return "tree";
    }

    @Override
    public StateMachine create() {
        return new TreeMatchingEngine();
    }
}
