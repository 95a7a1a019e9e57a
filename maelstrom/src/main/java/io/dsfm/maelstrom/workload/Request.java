package io.dsfm.maelstrom.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.Step;
import java.util.List;

/**
 * The translation of a client request into work for the group.
 *
 * <p>Threading: immutable. Any thread may build the reply.
 */
public sealed interface Request {

    /** Whether a step belongs to {@code txn-list-append}, which only appends to lists and reads them whole. */
    static boolean isListAppend(Step step) {
        return step.key().space() == Space.LIST_APPEND.key("").space();
    }

    /** A request that is answered without the group. */
    record Local(ObjectNode reply) implements Request {}

    /** A request that is submitted as an input. */
    record Update(List<Step> steps, Answer answer) implements Request {}

    /** An update that must be answered even if it fails, in which case {@code fallback} is sent. */
    record Attempt(List<Step> steps, Answer answer, ObjectNode fallback) implements Request {}

    /** A request that runs as a linearizable query. */
    record Read(List<Step> steps, Answer answer) implements Request {}

    /** Builds the reply body from the steps' results. */
    interface Answer {
        /** Takes one result per step, and returns the body with its type, or throws to reply with an error. */
        ObjectNode reply(List<Result> results) throws RequestException;
    }
}
