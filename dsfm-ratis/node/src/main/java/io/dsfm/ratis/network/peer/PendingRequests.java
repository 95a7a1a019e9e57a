package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests to one node that await a reply.
 *
 * <p>Threading: any thread. Answers complete outside this object's lock.
 */
final class PendingRequests {

    private final String node;
    private final long timeoutNanos;

    /** Oldest first, which is the order of most replies. Guarded by this. */
    private final Queue<Request> pending = new ArrayDeque<>();

    private long lastId;

    /** When the last reply or keep-alive from the node arrived. */
    private volatile long heardNanos = System.nanoTime();

    /** When a part of a reply last arrived. */
    private volatile long arrivingNanos = heardNanos;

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
    synchronized Request begin(PeerMessage message, Channel channel) {
        lastId++;
        Request request = new Request(lastId, message, channel, System.nanoTime(), new CompletableFuture<>());
        pending.add(request);
        return request;
    }

    void onHeard() {
        heardNanos = System.nanoTime();
    }

    void onArriving() {
        onHeard();
        arrivingNanos = heardNanos;
    }

    /** The time since the last reply or keep-alive. */
    long idleNanos() {
        return System.nanoTime() - heardNanos;
    }

    /** Completes a request with {@code body}, or fails it if there is a {@code reason}. Unknown ids are ignored. */
    void onAnswer(long id, byte[] body, @Nullable String reason) {
        Request request = remove(id);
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

    private synchronized @Nullable Request remove(long id) {
        Request oldest = pending.peek();
        if (oldest == null || id < oldest.id()) {
            return null;
        }
        if (id == oldest.id()) {
            return pending.poll();
        }
        for (Iterator<Request> requests = pending.iterator(); requests.hasNext(); ) {
            Request request = requests.next();
            if (request.id() == id) {
                requests.remove();
                return request;
            }
        }
        return null;
    }

    private synchronized List<Request> copy() {
        return List.copyOf(pending);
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
            return copy().stream()
                    .filter(isLate)
                    .map(Request::channel)
                    .findFirst()
                    .orElse(null);
        }
        if (nowNanos - arrivingNanos <= timeoutNanos) {
            return null; // it may be the reply to any request, or hold that up
        }
        failIf(
                isLate.and(request -> !request.mayTakeLong()),
                request -> new PeerException("request timed out: node=" + node + ", message=" + request.message()));
        return null;
    }

    private void failIf(Predicate<Request> condition, Function<Request, PeerException> failure) {
        for (Request request : copy()) {
            if (condition.test(request) && remove(request.id()) != null) {
                request.answer().completeExceptionally(failure.apply(request));
            }
        }
    }
}
