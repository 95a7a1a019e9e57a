package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.JsonEvent;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The last committed event of a topic. It is beyond the position if the position topic has lost its newest records.
 * Transactions hold whole results, so the topic has every event up to this sequence.
 */
record NewestEvent(long sequence, int ordinal, Instant time) {

    static final NewestEvent NONE = new NewestEvent(0, 0, Instant.EPOCH);

    private static final Pattern START =
            Pattern.compile("\\{\"sequence\":(\\d{1,18}),\"ordinal\":(\\d{1,9}),\"time\":\"([^\"]+)\"");

    /** Parses what {@link EventJson} has encoded, and returns {@link #NONE} for any other value. */
    static NewestEvent of(byte @Nullable [] value) {
        Matcher start = START.matcher(value == null ? "" : new String(value, UTF_8));
        try {
            if (!start.lookingAt()) {
                return NONE;
            }
            return new NewestEvent(
                    Long.parseLong(start.group(1)), Integer.parseInt(start.group(2)), Instant.parse(start.group(3)));
        } catch (DateTimeParseException e) {
            return NONE;
        }
    }

    /** Whether this event can be from the same history as the results, which start at or before its sequence. */
    boolean fits(List<StreamResult> results, List<JsonEvent> events) {
        NewestEvent last = NONE;
        for (JsonEvent event : events) {
            if (event.sequence() <= sequence) {
                last = new NewestEvent(event.sequence(), event.ordinal(), event.time());
            }
        }
        // Results that end before this event can only be checked by their time, which never goes backwards.
        boolean endsEarlier = results.get(results.size() - 1).sequence() < sequence;
        return endsEarlier ? !last.time.isAfter(time) : last.equals(this);
    }
}
