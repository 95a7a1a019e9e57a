package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/**
 * Starts, inspects and stops the server processes of one cluster. Every method must return within a bounded time.
 *
 * <p>Threading: one thread.
 */
public interface Operator extends AutoCloseable {

    /** The time allowed for a start, a stop, a snapshot or a catch-up. */
    Duration TIMEOUT = Duration.ofSeconds(60);

    /** Prepares a start of the node, and returns the process to run. */
    ProcessBuilder process(Node node) throws IOException;

    /** The start of the line that the node prints once it is up. */
    String startedLine(Node node);

    State state(Node node, LineProcess server) throws IOException, InterruptedException;

    /** The number of requests that the node has applied. It is polled while the node catches up, so it must be cheap. */
    default long count(Node node, LineProcess server) throws IOException, InterruptedException {
        return state(node, server).count();
    }

    /**
     * Makes the servers take a snapshot, and waits until they have.
     *
     * @param servers the running servers, the leader last
     */
    void snapshot(Map<Node, LineProcess> servers) throws IOException, InterruptedException;

    /** Shuts a server down gracefully for a rolling restart, and returns whether it exited in time. */
    boolean stop(Node node, LineProcess server) throws IOException, InterruptedException;

    @Override
    default void close() {}
}
