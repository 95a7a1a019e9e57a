package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests to one node that await a reply.
 *
 * <p>Threading: any thread.
 */
final class PendingRequests {

    private final String node;
    private final long timeoutNanos;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, Request> pending = new ConcurrentHashMap<>();
    /** When the last reply or keep-alive from the node arrived. */
    private volatile long heardNanos = System.nanoTime();

    record Request(long id, PeerMessage message, Channel channel, long sentNanos, CompletableFuture<byte[]> answer) {

        /** Whether the request may be slow to transmit or process. */
        private boolean mayTakeLong() {
            return message == PeerMessage.APPEND_ENTRIES || message == PeerMessage.INSTALL_SNAPSHOT;
        }
    }

    /** A node counts as unresponsive if it has a request pending and sends nothing for {@code timeoutNanos}. */
    PendingRequests(String node, long timeoutNanos) {
        this.node = node;
        this.timeoutNanos = timeoutNanos;
    }

    /** Registers a request that is about to be sent. */
    Request begin(PeerMessage message, Channel channel) {
        Request request =
                new Request(ids.incrementAndGet(), message, channel, System.nanoTime(), new CompletableFuture<>());
        pending.put(request.id(), request);
        return request;
    }

    void onHeard() {
        heardNanos = System.nanoTime();
    }

    /** The time since the last reply or keep-alive. */
    long idleNanos() {
        return System.nanoTime() - heardNanos;
    }

    /** Completes a request with {@code body}, or fails it if there is a {@code reason}. Unknown ids are ignored. */
    void onAnswer(long id, byte[] body, @Nullable String reason) {
        Request request = pending.remove(id);
        if (request == null) {
            return;
        }
        if (reason == null) {
            request.answer().complete(body);
        } else {
            request.answer()
                    .completeExceptionally(
                            new PeerException("request failed on the remote node: node=" + node + ", " + reason));
        }
    }

    void onLost(Channel lost) {
        PeerException failure = PeerException.linkLost("connection lost: node=" + node);
        failIf(request -> request.channel() == lost, request -> failure);
    }

    /**
     * Checks for timeouts, and returns the connection on which the node is unresponsive, or null. While replies keep
     * arriving, only fast requests time out; appends and snapshot chunks may still be in transit or in progress.
     */
    @Nullable
    Channel check() {
        long nowNanos = System.nanoTime();
        Predicate<Request> isLate = request -> nowNanos - request.sentNanos() > timeoutNanos;
        if (nowNanos - heardNanos > timeoutNanos) {
            return pending.values().stream()
                    .filter(isLate)
                    .map(Request::channel)
                    .findFirst()
                    .orElse(null);
        }
        failIf(
                isLate.and(request -> !request.mayTakeLong()),
                request -> new PeerException("request timed out: node=" + node + ", message=" + request.message()));
        return null;
    }

    private void failIf(Predicate<Request> condition, Function<Request, PeerException> failure) {
        pending.forEach((id, request) -> {
            if (condition.test(request) && pending.remove(id, request)) {
                request.answer().completeExceptionally(failure.apply(request));
            }
        });
    }
}
