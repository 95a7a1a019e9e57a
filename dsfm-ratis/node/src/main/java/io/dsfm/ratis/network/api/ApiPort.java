package io.dsfm.ratis.network.api;

import java.time.Duration;

/**
 * A running API port.
 *
 * <p>Threading: one thread calls {@link #drain}, unless the node has failed, and then {@link #close}. The node's client
 * port is open until both have returned.
 */
public interface ApiPort extends AutoCloseable {

    /** Stops accepting calls, ends streams, and waits at most {@code timeout} for the calls in progress. */
    void drain(Duration timeout);

    /** Ends the remaining calls, and releases the address, the connections and the threads. Returns promptly. */
    @Override
    void close();
}
