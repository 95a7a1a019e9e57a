package io.dsfm.check.observed;

import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.internal.CallSource;
import java.util.List;
import java.util.Optional;

/**
 * An input or query that a client has sent, and how it ended.
 *
 * @param number counts all calls from 1, in the order in which they were sent
 * @param client the 0-based number of the sender
 * @param clientId the sender's id in the log. A client has one for each caller that it acts as
 * @param startNanos a time before the call was sent
 * @param endNanos a time after it had ended
 */
public record Call(
        int number, int client, long clientId, CallSource.Call request, long startNanos, long endNanos, Ending ending) {

    /** How a call ended. */
    public sealed interface Ending {}

    /** An input was acknowledged with a result. */
    public record Acknowledged(long requestNumber, long sequence, byte[] reply, List<Event> events) implements Ending {}

    /** A query was answered. */
    public record Answered(byte[] answer) implements Ending {}

    /** The call was not executed, and never will be. */
    public record Refused(String reason) implements Ending {}

    /** The call may or may not have been executed. */
    public record Unknown(String reason) implements Ending {}

    public boolean isQuery() {
        return request.isQuery();
    }

    /** Returns the reply or the answer, if there is one. */
    public Optional<byte[]> reply() {
        if (ending instanceof Acknowledged acknowledged) {
            return Optional.of(acknowledged.reply());
        }
        return ending instanceof Answered answered ? Optional.of(answered.answer()) : Optional.empty();
    }

    /** Returns the sequence of an acknowledged input, and 0 for any other call. */
    public long sequence() {
        return ending instanceof Acknowledged acknowledged ? acknowledged.sequence() : 0;
    }
}
