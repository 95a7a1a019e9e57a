package io.dsfm.ratis.node.log;

import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.ratis.protocol.RaftClientReply;

/**
 * Sends an administrative request, such as a membership change or a leadership transfer, to the local Ratis server.
 *
 * <p>Ratis blocks the sender until one of its own threads has taken the division's lock, and later completes the reply
 * while it holds that lock. A callback that sent another request would therefore deadlock the leader, so replies are
 * delivered on a separate thread.
 *
 * <p>Threading: any thread that does not hold the division's lock.
 */
public final class AdminRequest {

    /** Requests are rare. A pool could be shut down before the reply arrives, or be occupied by an embedding program. */
    private static final Executor NEW_THREAD = task -> Daemons.start("admin-reply", task);

    /** A call of one of the server's asynchronous administrative methods. */
    public interface Call {
        /** Starts the request. */
        CompletableFuture<RaftClientReply> start() throws IOException;
    }

    private AdminRequest() {}

    /** Completes when the request has succeeded, or fails with Ratis's exception. */
    public static CompletableFuture<Void> send(Call call) {
        CompletableFuture<RaftClientReply> replied;
        try {
            replied = call.start();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        // Not thenAcceptAsync, which propagates a failure on the completing thread.
        return replied.whenCompleteAsync((reply, failure) -> {}, NEW_THREAD).thenAccept(reply -> {
            if (reply.getException() != null) {
                throw new CompletionException(reply.getException());
            }
        });
    }
}
