package io.dsfm.maelstrom.node;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.client.Submission;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client session through which this node executes the requests of Maelstrom's clients. Requests are numbered,
 * retried on the current leader, and executed exactly once. Each process has its own session. A lost session, such as
 * one that expired after a clock jump, is replaced.
 *
 * <p>Threading: any thread; no method blocks. Futures complete on the client's thread.
 */
final class GroupSession implements RequestHandler.Group, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupSession.class);
    static final int WINDOW = 1_024;

    private final Supplier<GroupClient> clients;
    private final Predicate<byte[]> mayBeRejection;
    private final AtomicInteger inFlight = new AtomicInteger();
    private GroupClient client;
    private boolean isClosed;

    /** Opens a session. Each of the {@code clients} must have an unused id and a window of {@link #WINDOW}. */
    GroupSession(Supplier<GroupClient> clients, Predicate<byte[]> mayBeRejection) {
        this.clients = clients;
        this.mayBeRejection = mayBeRejection;
        this.client = clients.get();
    }

    /**
     * Executes an input and returns its first released reply, which may still be revoked at release level
     * {@code local}. A rejection is held back until it is final, because the client treats a rejection as definite, but a
     * revoked input might yet execute.
     *
     * @return a future that fails like those of {@link GroupClient}, or with {@link NotExecutedException} if too many
     *     inputs are in flight
     */
    @Override
    public CompletableFuture<byte[]> submit(byte[] input, Duration deadline) {
        if (inFlight.incrementAndGet() > WINDOW) {
            inFlight.decrementAndGet();
            return CompletableFuture.failedFuture(new NotExecutedException("too many operations in flight"));
        }
        GroupClient used = client();
        // The window has room, so this call does not block.
        Submission submission = used.submit(input, Release.GROUP, deadline);
        submission.settled().whenComplete((result, failure) -> {
            inFlight.decrementAndGet();
            onSettled(used, failure);
        });
        return reply(submission, mayBeRejection);
    }

    /** Returns the reply that is safe to send to a client: the released one, or the final one after a rejection. */
    static CompletableFuture<byte[]> reply(Submission submission, Predicate<byte[]> mayBeRejection) {
        return submission
                .released()
                .thenCompose(first -> mayBeRejection.test(first.reply())
                        ? submission.settled()
                        : CompletableFuture.completedFuture(first))
                .thenApply(result -> result.reply());
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline) {
        return client().query(query, deadline);
    }

    private synchronized GroupClient client() {
        return client;
    }

    private void onSettled(GroupClient used, @Nullable Throwable failure) {
        if (failure == null || !(ErrorMapping.cause(failure) instanceof SessionLostException)) {
            return;
        }
        synchronized (this) {
            if (used != client || isClosed) {
                return;
            }
            client = clients.get();
        }
        LOG.info("session lost, opening a new one: {}", failure.getMessage());
        used.close();
    }

    @Override
    public void close() {
        GroupClient last;
        synchronized (this) {
            isClosed = true;
            last = client;
        }
        last.close();
    }
}
