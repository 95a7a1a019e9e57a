package io.dsfm.maelstrom.workload.tree;

import io.dsfm.maelstrom.workload.store.StoreApplication;
import io.dsfm.statemachine.StateMachine;

/** Provides the variant that uses persistent maps. */
public final class TreeProvider extends StoreApplication {

    public static final String VARIANT = "tree";

    @Override
    public String variant() {
        return VARIANT;
    }

    @Override
    public StateMachine create() {
        return new TreeMachine();
    }
}
