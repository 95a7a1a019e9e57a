package io.dsfm.ratis.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.util.TimeDuration;

/**
 * Sends requests round-robin over Ratis clients, either asynchronously or from one blocking thread per client.
 *
 * <p>gRPC is fastest with one asynchronous client. Netty needs several, because its server handles a connection's requests
 * sequentially. Those clients use the blocking API, because the asynchronous client of Ratis 3.3.0 can deadlock when a Netty connection breaks
 * ({@code SlidingWindow.Client} and {@code NettyRpcProxy.Connection} wait for each other's lock). Requests of different
 * clients may be reordered.
 *
 * <p>Threading: one thread at a time calls {@link #send}; futures complete on any thread.
 */
final class PlainClient implements AutoCloseable {

    /** gRPC logs to standard error through java.util.logging, which forgets the level of an unreferenced logger. */
    private static final Logger GRPC_LOGGER = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    private static final TimeDuration RETRY_PAUSE = TimeDuration.valueOf(20, TimeUnit.MILLISECONDS);

    private final List<RaftClient> clients;
    /** One per client, or none in asynchronous mode. */
    private final List<ExecutorService> threads;

    private int next;

    /** Builds {@code count} clients that retry forever. Servers deduplicate the retries. */
    PlainClient(Supplier<RaftClient.Builder> builders, int count, boolean isBlocking) {
        GRPC_LOGGER.setLevel(Level.WARNING);
        RetryPolicy retries = RetryPolicies.retryForeverWithSleep(RETRY_PAUSE);
        clients = Stream.generate(() -> builders.get().setRetryPolicy(retries).build())
                .limit(count)
                .toList();
        threads = Stream.generate(Executors::newSingleThreadExecutor)
                .limit(isBlocking ? count : 0)
                .toList();
    }

    /** Sends a request. The future also fails if the reply reports a failure. */
    CompletableFuture<RaftClientReply> send(Message message) {
        next = (next + 1) % clients.size();
        RaftClient client = clients.get(next);
        if (threads.isEmpty()) {
            return client.async().send(message).thenApply(PlainClient::requireSuccess);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return requireSuccess(client.io().send(message));
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                threads.get(next));
    }

    /** Waits until a leader has responded to every client. */
    void awaitLeader() {
        try {
            for (RaftClient client : clients) {
                requireSuccess(client.io().sendReadOnly(Message.EMPTY));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RaftClientReply requireSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
        return reply;
    }

    /** The mode, for reports. */
    String description() {
        return threads.isEmpty()
                ? "one RaftClient, asynchronous ordered requests"
                : clients.size() + " RaftClients, a blocking thread each";
    }

    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdownNow);
        for (RaftClient client : clients) {
            try {
                client.close();
            } catch (IOException e) {
                // No request is in flight, so nothing is lost.
            }
        }
    }
}
