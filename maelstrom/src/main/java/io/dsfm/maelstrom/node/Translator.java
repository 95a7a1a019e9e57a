package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.workload.RequestException;

/**
 * Translates the requests of Maelstrom's clients into an application's bytes, and its results into replies.
 *
 * <p>Threading: one thread translates requests. Any thread may call an {@link Answer}.
 */
interface Translator {

    Work translate(String type, ObjectNode body) throws RequestException;

    /** The workload's name, or empty if it is not known yet. */
    String workload();

    /** The application has failed to answer a query, and a retry would fail too. */
    default void onQueryFailed(String reason) {}

    /** What the node does for a request. */
    sealed interface Work {}

    /** Replies without the group. */
    record Local(ObjectNode reply) implements Work {}

    record Update(byte[] input, Answer answer) implements Work {}

    /** An update that must be answered even if it fails, in which case {@code fallback} is sent. */
    record Attempt(byte[] input, Answer answer, ObjectNode fallback) implements Work {}

    /** Runs a linearizable query. */
    record Read(byte[] query, Answer answer) implements Work {}

    interface Answer {
        /** Returns the reply's body with its type, or throws to reply with an error. */
        ObjectNode reply(byte[] result) throws RequestException;
    }
}
