package io.dsfm.statemachine;

import java.io.IOException;
import java.io.OutputStream;

/**
 * An optional capability of a {@link StateMachine}: snapshots without a pause.
 *
 * <p>An instance executes nothing during {@link StateMachine#writeSnapshot}. With this capability, DSFM instead freezes
 * a view of the state, and writes the view on another thread while the instance continues. Immutable data structures
 * and copy-on-write both make that cheap:
 *
 * <pre>{@code
 * public View freeze() {
 *     Tree frozen = tree; // immutable: an input replaces the field, and never changes a node
 *     return out -> write(frozen, out);
 * }
 * }</pre>
 *
 * <p>Threading: {@link #freeze} and {@link View#release} are called between inputs, on the same thread as the methods
 * of {@link StateMachine}. Only {@link View#writeSnapshot} runs on another thread. It sees everything that happened
 * before the freeze, and it has returned before the release. An instance has at most one view at a time.
 *
 * <p>Determinism: nodes freeze at different inputs, so these methods must not affect outputs, digests or snapshots.
 *
 * <p>Failure: if one of these methods throws, only that snapshot fails.
 */
public interface Freezable {

    /**
     * Freezes the current state. Results wait for this call, so its cost should not depend on the size of the state.
     * DSFM also calls {@link StateMachine#digest} once per snapshot, so keep that incremental.
     *
     * @return a view that no later call changes, be it an input, a rollback, a restore or a version switch
     */
    View freeze();

    /**
     * Whether a node may also freeze this instance every few seconds, to shorten the replay after a restart or a rollback. Return
     * true if {@link #freeze} and {@link StateMachine#digest} are always quick. The answer must not change. The default is false.
     */
    default boolean allowsLocalSnapshots() {
        return false;
    }

    /** The state as it was at a {@link #freeze}. */
    @FunctionalInterface
    interface View {

        /**
         * Writes the bytes that {@link StateMachine#writeSnapshot} would have written at the freeze. Called at most
         * once, concurrently with the instance's other methods. It must not read anything that they modify.
         *
         * @param out a buffered stream; do not close it
         * @throws IOException only if {@code out} throws it
         */
        void writeSnapshot(OutputStream out) throws IOException;

        /**
         * Ends the view, so that the instance can stop copying and free what it kept. Called exactly once, even if the
         * view was never written, the write failed, or the instance has been replaced. Only an instance that hangs, or
         * whose node is shutting down, may miss the call.
         */
        default void release() {}
    }
}
