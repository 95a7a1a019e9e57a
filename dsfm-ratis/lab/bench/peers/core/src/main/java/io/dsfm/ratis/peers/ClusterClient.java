package io.dsfm.ratis.peers;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The load generator's connection to a cluster. One thread at a time submits. */
public interface ClusterClient extends AutoCloseable {

    /**
     * Replicates a request without waiting, and returns the state machine's output.
     *
     * <p>The future fails if the outcome is unknown. A client may retry only if the request cannot be applied twice.
     */
    CompletableFuture<byte[]> submit(byte[] request);

    /** Like {@link #submit(byte[])}, but never blocks. A client that can give a request up before it is sent does so after the deadline. */
    default CompletableFuture<byte[]> submit(byte[] request, Duration deadline) {
        return submit(request);
    }

    /** The index of the current leader, or -1 if it is unknown. */
    int leader();
}
