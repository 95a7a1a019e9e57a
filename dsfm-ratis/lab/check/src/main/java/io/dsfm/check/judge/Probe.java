package io.dsfm.check.judge;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;

/** Watches or disturbs one replay. Its methods run on the replay's thread. */
interface Probe {

    Probe NONE = new Probe() {};

    /** Ends a replay, because its probe has found what it looks for. */
    final class Found extends RuntimeException {

        private static final long serialVersionUID = 1;

        Found(String description) {
            super(description);
        }

        Found(String description, Throwable cause) {
            super(description, cause);
        }
    }

    /** Called in the initial state, after each input or timer, and after a version change. */
    default void onState(Replica replica) {}

    /** Called after {@link #onState} with what led to that state, and after each query. */
    default void after(Subject subject) {}

    /** Called with the output of each input or timer, before {@link #onState}. */
    default void onOutput(Replica replica, Subject subject, byte[] output) {}

    /** Called before each entry that does not change the version. */
    default void beforeEntry(Replica replica, InputBatch entry) {}
}
