package io.dsfm.maelstrom.check;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * One event of a history: an invocation, a completion or a nemesis action.
 *
 * <p>Source: Jepsen's history format.
 *
 * @param index the event's number, from 0 and without gaps
 * @param process the logical client, from 0, or {@link #NEMESIS}; a client is retired after an {@link Type#INFO}
 * @param function the operation, such as {@code read}, {@code write}, {@code txn} or {@code send}
 * @param value the argument, or the result for {@link Type#OK}, in the format of the workload's checker
 * @param timeNanos monotonic time since the start of the test
 * @param error the reason for a {@link Type#FAIL} or {@link Type#INFO}, {@code final} for a final operation, or null
 */
public record HistoryEvent(
        long index,
        Type type,
        int process,
        String function,
        JsonNode value,
        long timeNanos,
        @Nullable String error) {

    public static final int NEMESIS = -1;

    /** Jepsen's event types. */
    public enum Type {
        INVOKE,
        /** The operation took effect between its invocation and this event. */
        OK,
        /** The operation did not take effect and never will. */
        FAIL,
        /** The outcome is indeterminate: the operation may take effect at any time, or never. */
        INFO
    }
}
