package io.dsfm.service.client;

import com.google.protobuf.Message;
import io.dsfm.ratis.client.Result;
import java.util.List;

/**
 * The result of a command that succeeded.
 *
 * @param <R> the response type
 * @param reply the handler's response
 * @param events the events in order, except those whose types the client's .proto files do not declare
 * @param result the undecoded result, with the request number and the log time
 */
public record Executed<R extends Message>(R reply, List<Message> events, Result result) {

    /** Copies the events. */
    public Executed {
        events = List.copyOf(events);
    }

    /** The input's sequence. */
    public long sequence() {
        return result.sequence();
    }

    /** The events of one type, in order. */
    public <E extends Message> List<E> events(Class<E> type) {
        return ServiceCodec.decode(result.events().stream().map(Result.Event::payload), type);
    }
}
