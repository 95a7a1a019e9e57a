package io.dsfm.ratis.stored.past;

import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.statemachine.StateMachineProvider;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened in a replay.
 *
 * @param description the call or the timer as text, or what else happened
 * @param call null unless the kind is {@link Kind#CALL}
 * @param build the group's build at that point
 */
public record PastEvent(
        Kind kind,
        long sequence,
        long timestampNanos,
        int version,
        String description,
        @Nullable ReplayedInput call,
        StateMachineProvider build) {

    public enum Kind {
        /** The replay started from a snapshot. */
        SNAPSHOT,
        /** The group changed to another version. */
        MIGRATION,
        /** A timer fired, or a background step ran. */
        TIMER,
        /** A client's call was executed. */
        CALL
    }
}
