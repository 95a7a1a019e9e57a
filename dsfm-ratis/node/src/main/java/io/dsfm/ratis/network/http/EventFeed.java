package io.dsfm.ratis.network.http;

import java.util.function.Consumer;

/**
 * Broadcasts server-sent events to its subscribers.
 *
 * <p>Threading: called by the HTTP thread; must not block.
 */
public interface EventFeed {

    /**
     * Any thread may pass the sink an event, including its final blank line, and must not modify it afterwards. The sink
     * drops the event if the subscriber is not keeping up.
     */
    void subscribe(Consumer<byte[]> sink);

    void unsubscribe(Consumer<byte[]> sink);
}
