package io.dsfm.ratis.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's client of one group's service. It connects on first use, and disconnects when it is idle or has lost its session.
 * Inputs are executed in order, unless one fails, and their results are committed.
 *
 * <p>Threading: the event loop. A callback runs exactly once, and never before the call that passed it has returned.
 */
public final class GroupLink {

    static final Duration DEADLINE = Duration.ofSeconds(10);
    /** An open client keeps a session alive, and a connection to each node. */
    private static final long IDLE_SECONDS = 10;

    /** Receives the response in a service's reply, or why there is none. */
    @FunctionalInterface
    public interface Callback {

        /** Exactly one of the arguments is null. A rejection is a {@link RejectedException}. */
        void onDone(@Nullable ByteString response, @Nullable Throwable failure);
    }

    /** Checks by queries that a link has reached the right group. Once is enough, since a client keeps to one group id. */
    @FunctionalInterface
    interface Handshake {
        /** Calls {@code done} later on the event loop, with null if the link may send inputs. */
        void run(GroupLink link, Consumer<@Nullable Throwable> done);
    }

    private record Input(byte[] bytes, @Nullable Handshake handshake, Callback callback) {}

    private final EventLoop loop;
    private final Supplier<GroupClient> clients;
    private final SubmitOptions options;
    /** The inputs for which the client's window has no room. Their senders bound their number. */
    private final ArrayDeque<Input> waiting = new ArrayDeque<>();

    private @Nullable GroupClient client;

    /** Whether {@link #client} has begun its handshake. */
    private boolean isHandshakeStarted;

    private boolean isVerified;
    private int unanswered;
    private boolean wasUsed;
    private boolean isCheckingSession;
    private boolean isClosed;

    /** Creates a link whose requests carry {@code voucher}, unless it is empty. */
    GroupLink(EventLoop loop, Supplier<GroupClient> clients, String voucher) {
        this.loop = loop;
        this.clients = clients;
        this.options = new SubmitOptions(Release.COMMITTED, DEADLINE, null, "", voucher);
    }

    public void submit(String name, MessageLite request, Callback callback) {
        submit(name, request, null, callback);
    }

    /** Submits an input, but only through a client that has passed a handshake, unless that is null. */
    void submit(String name, MessageLite request, @Nullable Handshake handshake, Callback callback) {
        if (isClosed) {
            refuse(callback);
            return;
        }
        unanswered++;
        waiting.add(new Input(ServiceWire.request(name, request), handshake, callback));
        sendWaiting();
    }

    public void query(String name, MessageLite request, Callback callback) {
        if (isClosed) {
            refuse(callback);
            return;
        }
        unanswered++;
        GroupClient used = client();
        used.query(ServiceWire.request(name, request), DEADLINE, options.voucher())
                .whenCompleteAsync((reply, failure) -> onDone(used, reply, failure, callback), loop);
    }

    void close() {
        isClosed = true;
        disconnect(shuttingDown());
    }

    private void refuse(Callback callback) {
        loop.execute(() -> callback.onDone(null, shuttingDown()));
    }

    private static IOException shuttingDown() {
        return new IOException("this node is shutting down");
    }

    private void sendWaiting() {
        while (!waiting.isEmpty()) {
            GroupClient used = client();
            Handshake handshake = waiting.peek().handshake();
            if (handshake != null && !isVerified) {
                verify(used, handshake);
                return;
            }
            CompletableFuture<Result> sent = used.trySubmit(waiting.peek().bytes(), options);
            if (sent == null) {
                return;
            }
            Callback callback = waiting.remove().callback();
            if (sent.isDone()) {
                sent.whenCompleteAsync((result, failure) -> onResult(used, result, failure, callback), loop);
            } else {
                sent.whenComplete((result, failure) -> onResult(used, result, failure, callback));
            }
        }
    }

    private void verify(GroupClient used, Handshake handshake) {
        if (!isHandshakeStarted) {
            isHandshakeStarted = true;
            handshake.run(this, failure -> onHandshake(used, failure));
        }
    }

    private void onHandshake(GroupClient used, @Nullable Throwable failure) {
        if (!used.equals(client)) {
            return;
        }
        if (failure == null) {
            isVerified = true;
            sendWaiting();
        } else {
            disconnect(failure);
        }
    }

    private void onResult(GroupClient used, @Nullable Result result, @Nullable Throwable failure, Callback callback) {
        onDone(used, result == null ? null : result.reply(), failure, callback);
        sendWaiting();
    }

    private void onDone(GroupClient used, byte @Nullable [] reply, @Nullable Throwable failure, Callback callback) {
        unanswered--;
        if (failure != null) {
            disconnectIfBroken(used, failure);
        }
        ServiceWire.complete(callback, reply, failure);
    }

    /**
     * A timeout ends the client too, because it keeps to the group id that it saw first. Any other refusal may concern
     * just one request.
     */
    private void disconnectIfBroken(GroupClient used, Throwable failure) {
        if (!used.equals(client)) {
            return;
        }
        boolean isTimeout =
                failure instanceof RefusedException refused && refused.reason() == RefusedException.Reason.DEADLINE;
        if (isTimeout || !(failure instanceof RefusedException)) {
            disconnect(failure);
        } else if (!isCheckingSession) {
            isCheckingSession = true;
            used.ready().whenComplete((ignored, loss) -> {
                isCheckingSession = false;
                if (loss != null && used.equals(client)) {
                    disconnect(loss);
                }
            });
        }
    }

    private void disconnect(Throwable why) {
        GroupClient last = client;
        client = null;
        if (last != null) {
            last.close(); // does not block on the client's own thread
        }
        while (!waiting.isEmpty()) {
            Callback callback = waiting.remove().callback();
            unanswered--;
            loop.execute(() -> callback.onDone(null, why));
        }
    }

    private GroupClient client() {
        wasUsed = true;
        if (client == null) {
            client = clients.get();
            isHandshakeStarted = false;
            isVerified = false;
            watchIdleness(client);
        }
        return client;
    }

    private void watchIdleness(GroupClient watched) {
        wasUsed = false;
        loop.schedule(() -> disconnectIfIdle(watched), IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private void disconnectIfIdle(GroupClient watched) {
        if (!watched.equals(client)) {
            return;
        }
        if (wasUsed || unanswered > 0) {
            watchIdleness(watched);
        } else {
            client = null;
            watched.close();
        }
    }
}
