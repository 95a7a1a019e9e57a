package io.dsfm.statemachine.internal;

import java.nio.ByteBuffer;

/**
 * Lets a service answer a query beside the execution of inputs, after {@link MachineInternals#tryQuery}
 * has declined it.
 *
 * <p>Threading: the machine's thread, between two inputs.
 */
public interface FrozenQueries {

    /** Freezes the current state for one query, in a time that does not depend on its size. Runs no application code. */
    View freeze();

    /**
     * The state as it was at a {@link #freeze}. Nothing that happens to the machine affects it, not even its closing.
     *
     * <p>Threading: one thread calls {@link #query}, once. Another thread may call the other methods meanwhile.
     */
    interface View {

        /** As {@link io.dsfm.statemachine.StateMachine#query(String, ByteBuffer)}. */
        byte[] query(String caller, ByteBuffer query);

        /** As {@link MachineInternals#watchCall}, but false if other calls may be to blame. */
        boolean watch();

        /** Asks the query to end soon, with an error as its answer. Repeat it, since the handler may not have begun yet. */
        void abort();

        /** Like {@link #abort}, for a query whose answer is not needed. It is neither logged nor counted as a failure. */
        void cancel();

        /** Frees the rows. A query that is still running fails at its next read. */
        void release();
    }
}
