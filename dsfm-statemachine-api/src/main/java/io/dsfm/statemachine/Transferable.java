package io.dsfm.statemachine;

import java.io.IOException;
import java.util.List;

/**
 * An optional capability of a {@link StateMachine}: passing its state to another version in the same JVM, without a
 * snapshot. The two builds have different class loaders, so they can share only JDK types.
 *
 * <p>Threading: DSFM owns both machines during each call.
 */
public interface Transferable {

    /** What it takes to continue with another machine's state. */
    enum Takeover {
        /** The state must be converted from a snapshot. */
        UNSUPPORTED,
        /** The time does not depend on the size of the state. */
        INSTANT,
        /** Application code runs, so DSFM first times the takeover on a copy of the state. */
        MIGRATION
    }

    /** Returns a reference to the current state, which is valid until the next call of this machine. Changes nothing. */
    Object state();

    /**
     * Checks another machine's state, and changes neither machine.
     *
     * @param version the specification version that the other machine runs
     * @throws IOException if this version must refuse the state, even as a snapshot
     */
    Takeover plan(int version, Object state) throws IOException;

    /**
     * Continues with another machine's state, for which {@link #plan} did not return {@link Takeover#UNSUPPORTED}. The
     * result must equal that of {@link StateMachine#restoreSnapshot(int, java.io.InputStream)}.
     *
     * <p>The other machine must keep behaving as if nothing had happened, even if this method throws. DSFM uses it again
     * only if the activation is refused or rolled back, and closes this machine first. Its next call may then be slow.
     * Otherwise DSFM closes the other machine between two inputs, which must be quick and must not free the state.
     */
    void takeOver(int version, Object state) throws IOException;

    /**
     * Returns what an operator should know before this version continues with a state, such as data that it will never
     * read. The state is this machine's own after a migration or conversion, and otherwise the other machine's.
     */
    default List<String> warnings(Object state) {
        return List.of();
    }
}
