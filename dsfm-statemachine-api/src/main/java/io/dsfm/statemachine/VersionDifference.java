package io.dsfm.statemachine;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The differing outputs of two versions of an application for one input. Both started from the same state: the later
 * version's state was converted from the earlier version's.
 *
 * <p>Threading: immutable; do not modify the arrays.
 *
 * @param earlierVersion the specification version that produced {@code earlier}
 * @param isTimer whether the input is an expired timer rather than a client's request
 * @param timerId the id of the expired timer; undefined unless {@code isTimer}
 * @param input the bytes that the client submitted; empty for a timer
 * @param earlier the output of the earlier version
 * @param later the output of this version
 */
public record VersionDifference(
        int earlierVersion, boolean isTimer, long timerId, byte[] input, Given earlier, Given later) {

    /** Whether a difference is intended. */
    public enum Intent {
        /** The difference is not declared, and is reported as a likely bug. */
        UNINTENDED,
        /**
         * The difference is intended. It may affect later outputs, so the shadow resumes from the earlier version's
         * state.
         */
        INTENDED,
        /**
         * The difference is intended, and its effect on the state shows only in other declared differences (a fee
         * total, for example). The shadow can keep its own state, which is faster.
         */
        INTENDED_AND_CONTAINED
    }

    /**
     * The output of one version.
     *
     * @param reply the reply; empty for a timer
     * @param events the events, in order
     * @param timers the timer changes, in order
     * @param sentCalls internal: see {@link Outputs#describeSentCalls}. It may be empty, and {@link #equals} ignores it
     */
    public record Given(byte[] reply, List<Event> events, List<TimerChange> timers, byte[] sentCalls) {

        /** Creates an output without a description of sent calls. */
        public Given(byte[] reply, List<Event> events, List<TimerChange> timers) {
            this(reply, events, timers, new byte[0]);
        }

        /** Copies the lists. */
        public Given {
            events = List.copyOf(events);
            timers = List.copyOf(timers);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Given given
                    && Arrays.equals(reply, given.reply)
                    && events.equals(given.events)
                    && timers.equals(given.timers);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(reply);
        }
    }

    /** An event, with its type and its audience, which is null if it has none. */
    public record Event(int type, byte[] bytes, Audience audience) {

        /** Creates an event without an audience. */
        public Event(int type, byte[] bytes) {
            this(type, bytes, null);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Event event
                    && type == event.type
                    && Arrays.equals(bytes, event.bytes)
                    && Objects.equals(audience, event.audience);
        }

        @Override
        public int hashCode() {
            return 31 * type + Arrays.hashCode(bytes);
        }
    }

    /** A timer that was scheduled or cancelled. The deadline applies only if {@code isScheduled}. */
    public record TimerChange(long timerId, boolean isScheduled, long deadlineNanos) {}
}
