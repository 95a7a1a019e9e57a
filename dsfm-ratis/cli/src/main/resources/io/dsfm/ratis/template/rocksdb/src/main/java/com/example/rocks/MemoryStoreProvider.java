package com.example.rocks;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;

/** The variant {@code memory}. */
public final class MemoryStoreProvider implements StateMachineProvider {

    @Override
    public String application() {
        return "@application@";
    }

    @Override
    public String variant() {
        return "memory";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    /** Lets nodes check their snapshots. Remove it if machines share a file, a port or a database. */
    @Override
    public boolean allowsSecondMachine() {
        return true;
    }

    @Override
    public StateMachine create() {
        return new MemoryStore();
    }

    @Override
    public TextFormat textFormat() {
        return new StoreText();
    }
}
