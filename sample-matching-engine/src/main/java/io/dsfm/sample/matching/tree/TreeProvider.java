package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.MatchingProvider;
import io.dsfm.sample.matching.orderentry.OrderEntryMachine;
import io.dsfm.statemachine.StateMachine;

/** Creates instances of the variant {@code tree}. */
public final class TreeProvider implements MatchingProvider {

    @Override
    public String variant() {
        return "tree";
    }

    /** Lets nodes check their snapshots. Remove it if a machine opens a file, a port or a database. */
    @Override
    public boolean allowsSecondMachine() {
        return true;
    }

    @Override
    public StateMachine create() {
        return OrderEntryMachine.around(new TreeMatchingEngine());
    }
}
