package io.dsfm.maelstrom.node;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Fate;
import io.dsfm.ratis.api.forward.Forwarder;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.tls.Caller;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/**
 * Executes requests as the API port does: through its {@link Forwarder}, which decides whether a failed call may have been
 * executed. The port's listener is left out, because it needs a socket.
 *
 * <p>Threading: any thread; only {@link #close} blocks.
 */
final class ApiPortSession implements RequestHandler.Group, AutoCloseable {

    private final Forwarder forwarder;

    /** {@code clients} opens a client with a new client id. */
    ApiPortSession(Supplier<GroupClient> clients) {
        forwarder = new Forwarder(clients, ForkJoinPool.commonPool(), caller -> "");
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] input, Duration deadline) {
        return forwarder
                .submit(input, options(deadline), result -> Answer.ok(result.reply(), result.sequence()))
                .thenCompose(ApiPortSession::reply);
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline) {
        return forwarder
                .query(query, options(deadline), reply -> Answer.ok(reply, Answer.NO_SEQUENCE))
                .thenCompose(ApiPortSession::reply);
    }

    private static CallOptions options(Duration deadline) {
        return new CallOptions(Caller.ANYBODY, null, null, deadline);
    }

    private static CompletableFuture<byte[]> reply(Answer answer) {
        if (answer.isOk()) {
            return CompletableFuture.completedFuture(answer.response());
        }
        String why = "API port: " + answer.message();
        return CompletableFuture.failedFuture(
                answer.fate() == Fate.NOT_EXECUTED ? new NotExecutedException(why) : new IOException(why));
    }

    @Override
    public void close() {
        forwarder.close();
    }
}
