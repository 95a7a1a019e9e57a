package io.dsfm.ratis.core.base.machine;

import org.jspecify.annotations.Nullable;

/**
 * One call of a state machine.
 *
 * @param term the term of the entry that is being executed or, for a query, was executed last
 * @param index the index of that entry
 * @param position the position of the outcome that an input or a timer is going to have
 * @param sequence the sequence of an input or a timer; otherwise that of the last input
 */
public record MachineCall(Kind kind, long term, long index, long position, long sequence) {

    public enum Kind {
        INPUT,
        TIMER,
        QUERY,
        /** The change to another version. */
        MIGRATION,
        /** Anything else while an entry is executed, such as a digest. */
        CALL
    }

    /** Receives the start and the end of each call, on the replica's thread. An exception leaves the end out. */
    public interface Listener {

        Listener NONE = new Listener() {};

        default void onEnter(Kind kind) {}

        /**
         * Precedes each attempt to execute an input or a timer. May block, and may throw like {@link #onExit}.
         *
         * @param aborted why the previous attempt was aborted ({@code Outputs.markAborted}); null before the first
         * @return whether the group has failed the call since its entry was read
         */
        default boolean isFailed(@Nullable Throwable aborted) {
            if (aborted != null) {
                throw new ExecutionException(
                        "the call cannot finish in this process: " + aborted.getMessage(), aborted);
            }
            return false;
        }

        /** May block. May throw, which leaves the replica unusable. */
        default void onExit() {}
    }

    /** Whether the call can be skipped ({@code Skips}). */
    public boolean isSkippable() {
        return kind == Kind.INPUT || kind == Kind.TIMER;
    }
}
