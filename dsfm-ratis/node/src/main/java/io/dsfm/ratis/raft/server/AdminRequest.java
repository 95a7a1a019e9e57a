package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends an administrative request, such as a membership change or a leadership transfer, to the local Ratis server.
 *
 * <p>Ratis blocks the sender until one of its own threads has taken the division's lock, and later completes the reply
 * while it holds that lock. A callback that sent another request would therefore deadlock the leader, so replies are
 * delivered on a separate thread.
 *
 * <p>Threading: any thread that does not hold the division's lock.
 */
final class AdminRequest {

    /** Requests are rare. A pool could be shut down before the reply arrives, or be occupied by an embedding program. */
    private static final Executor NEW_THREAD = task -> Daemons.start("admin-reply", task);

    private AdminRequest() {}

    /** Completes when the request has succeeded. */
    static CompletableFuture<Void> send(CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> call) {
        CompletableFuture<RaftClientReply> replied;
        try {
            replied = call.get();
        } catch (IOException e) {
            replied = CompletableFuture.failedFuture(e);
        }
        return replied.handleAsync(
                (reply, failure) -> {
                    requireSuccess(reply, failure);
                    return null;
                },
                NEW_THREAD);
    }

    /** Throws the failure of any request, in DSFM's own types where callers tell failures apart. */
    static void requireSuccess(RaftClientReply reply, @Nullable Throwable failure) {
        Throwable cause = failure == null ? reply.getException() : JavaUtils.unwrapCompletionException(failure);
        if (cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof ReadIndexException) {
            cause = new PeerException(cause.getMessage());
        } else if (cause instanceof ReconfigurationTimeoutException) {
            cause = new TimeoutException(cause.getMessage());
        }
        if (cause != null) {
            throw new CompletionException(cause);
        }
    }
}
