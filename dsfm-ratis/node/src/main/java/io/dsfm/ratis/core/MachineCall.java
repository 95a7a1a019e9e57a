package io.dsfm.ratis.core;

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

        /** May throw, which leaves the replica unusable. */
        default void onExit() {}
    }

    /** Whether an operator can {@linkplain Skips skip} the call. */
    public boolean isSkippable() {
        return kind == Kind.INPUT || kind == Kind.TIMER;
    }
}
