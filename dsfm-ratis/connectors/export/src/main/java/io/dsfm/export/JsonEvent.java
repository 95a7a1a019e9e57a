package io.dsfm.export;

import java.time.Instant;

/**
 * An event as a row of a table or a record of a topic.
 *
 * @param sequence the sequence of the result that emitted it
 * @param ordinal its index among that result's events, from 0
 * @param time the input's timestamp in the log
 * @param type the name of its type, such as {@code Transferred}
 * @param json its fields, as a JSON object
 */
public record JsonEvent(long sequence, int ordinal, Instant time, String type, String json) {}
