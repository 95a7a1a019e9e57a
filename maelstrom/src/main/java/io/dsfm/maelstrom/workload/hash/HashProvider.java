package io.dsfm.maelstrom.workload.hash;

import io.dsfm.maelstrom.workload.store.StoreApplication;
import io.dsfm.statemachine.StateMachine;

/** Provides the variant that uses hash maps. */
public final class HashProvider extends StoreApplication {

    public static final String VARIANT = "hash";

    @Override
    public String variant() {
        return VARIANT;
    }

    @Override
    public StateMachine create() {
        return new HashMachine();
    }
}
