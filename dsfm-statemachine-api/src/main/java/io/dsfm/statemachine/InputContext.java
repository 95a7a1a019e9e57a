package io.dsfm.statemachine;

/**
 * Metadata of the input being executed. Except for {@link #isReplay}, it comes from the replicated log, so it is the
 * same for every instance on every node.
 *
 * <p>Threading: valid only during the call that receives it. DSFM reuses the object for the next input.
 */
public interface InputContext {

    /** The client id of an input that no client sent, such as a timer. Real client ids are positive. */
    long NO_CLIENT = 0;

    /** The index of the Raft log entry that holds the input, starting at 1. An entry may hold many inputs. */
    long index();

    /** The input's sequence: 1, 2, 3, ... without gaps, one for each call of {@code execute} or {@code onTimer}. */
    long sequence();

    /**
     * The leader's clock when it received the input, in nanoseconds since the Unix epoch. It never decreases, even
     * across a failover, but consecutive inputs can have the same timestamp.
     */
    long timestampNanos();

    /** The positive id of the client that sent the input, or {@link #NO_CLIENT}. */
    long clientId();

    /**
     * Who sent the input, as the node authenticated it: the name in a client's certificate, or {@code token:} and the subject
     * of a bearer token. Empty for a timer, and for an anonymous client.
     */
    default String caller() {
        return "";
    }

    /**
     * Whether the input is being replayed rather than served. Use it to skip log lines and metrics. Unlike the other
     * methods, it differs between instances, so <strong>outputs and state must never depend on it</strong>.
     *
     * <p>It is true for an input that was already in the node's log at startup, for an input that the instance executes
     * again after a rollback, while an instance is rebuilt or a standby process catches up, in a shadow, and in offline
     * commands such as {@code dsfm replay}.
     *
     * <p>False does not mean exactly once: every instance on every node executes the input, a truncation may undo it, and
     * an instance that crashes or restores a snapshot may see it twice or never. Use the result stream for side effects.
     */
    default boolean isReplay() {
        return false;
    }

    /**
     * The specification version whose rules apply to this input. It is below the provider's own version only if the
     * provider {@linkplain StateMachineProvider#minSpecificationVersion executes earlier versions}.
     *
     * <p>DSFM and the test kit implement this method. The default throws {@link UnsupportedOperationException}.
     */
    default int activeVersion() {
        throw new UnsupportedOperationException("this context does not implement activeVersion: " + getClass());
    }
}
