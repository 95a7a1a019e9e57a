package io.dsfm.maelstrom.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends each request through the next of several paths to the group.
 *
 * <p>Threading: any thread.
 */
final class Alternation implements RequestHandler.Group {

    private final List<RequestHandler.Group> paths;
    // Counted separately, so that a client that alternates between writes and reads uses every path for both.
    private final AtomicInteger submits = new AtomicInteger();
    private final AtomicInteger queries = new AtomicInteger();

    Alternation(List<RequestHandler.Group> paths) {
        this.paths = List.copyOf(paths);
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] input, Duration deadline) {
        return paths.get(Math.floorMod(submits.getAndIncrement(), paths.size())).submit(input, deadline);
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline) {
        return paths.get(Math.floorMod(queries.getAndIncrement(), paths.size())).query(query, deadline);
    }
}
