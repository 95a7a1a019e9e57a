package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes state machines. */
public final class Machines {

    private static final Logger LOG = LoggerFactory.getLogger(Machines.class);

    private Machines() {}

    /** Closes a machine if it is {@link AutoCloseable}. A failure is only logged, since no result depends on it. */
    public static void close(@Nullable StateMachine machine) {
        if (machine instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Throwable e) { // whatever the application throws
                LOG.warn("the state machine threw in close(): machine={}", machine, e);
            }
        }
    }
}
