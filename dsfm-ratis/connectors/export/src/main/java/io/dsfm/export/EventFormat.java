package io.dsfm.export;

import io.dsfm.ratis.stream.StreamResult;
import java.util.List;

/**
 * Converts events to JSON, for sinks that store them in that form.
 *
 * <p>Threading: one call at a time, unless a sink has abandoned a call that took too long.
 */
@FunctionalInterface
public interface EventFormat {

    /**
     * Returns all events of the result, in order.
     *
     * @throws SinkException if an event cannot be converted, now or at all; a sink lets it propagate
     */
    List<JsonEvent> events(StreamResult result) throws SinkException;
}
