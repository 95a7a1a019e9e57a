package io.dsfm.ratis.stream;

import io.dsfm.statemachine.Audience;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A final, committed result from the result stream. All subscribers see the same result, except that a
 * {@linkplain ResultFilter#recipient() recipient} gets only the sequence, the index, the timestamp and its events. The
 * other fields are then 0 or empty, except for a substitute chain digest that depends on no output.
 *
 * <p>Threading: immutable, provided that its arrays are not modified.
 *
 * @param sequence the position of the input among all inputs that the group executed: 1, 2, 3, ... without gaps
 * @param index the index of the Raft log entry that holds the input
 * @param timestampNanos the input's timestamp in the log, in nanoseconds since the Unix epoch
 * @param clientId the client that submitted the input; 0 for a timer
 * @param number the client's request number, or the timer id
 * @param chainDigest a digest of all outputs up to and including this one; two streams with the same digest here have
 *     the same history
 * @param reply the state machine's reply; empty for a timer
 * @param events the events that passed the filter, in order
 * @param encoded the whole result in the format of {@link ResultCodec}
 */
public record StreamResult(
        long sequence,
        long index,
        long timestampNanos,
        long clientId,
        long number,
        long chainDigest,
        byte[] reply,
        List<Event> events,
        byte[] encoded) {

    /** Whether a timer, rather than a client request, produced this result. Meaningless for a recipient. */
    public boolean isTimer() {
        return clientId == 0;
    }

    /**
     * An event emitted by the state machine.
     *
     * @param type the application-defined event type, 0 to 65,535
     * @param payload the event's bytes
     * @param audience who may see the event, or null if it has no audience. A recipient sees no other recipients
     */
    public record Event(int type, byte[] payload, @Nullable Audience audience) {

        /** Creates an event without an audience. */
        public Event(int type, byte[] payload) {
            this(type, payload, null);
        }
    }
}
