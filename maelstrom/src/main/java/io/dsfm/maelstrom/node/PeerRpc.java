package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Node-to-node RPC over Maelstrom messages. There are three types: {@code dsfm_ask} (request), {@code dsfm_tell}
 * (one-way) and {@code dsfm_answer} (response). Each carries the sender's run number, a per-destination sequence number
 * and a base64 payload. A response echoes the request's run and sequence number. The network may lose, delay, duplicate
 * or reorder any message.
 *
 * <p>Threading: any thread. Messages from each peer are delivered sequentially on a thread for that peer.
 */
final class PeerRpc implements AutoCloseable {

    static final String ASK = "dsfm_ask";
    static final String TELL = "dsfm_tell";
    static final String ANSWER = "dsfm_answer";

    private final String self;
    private final long run;
    private final Consumer<Message> out;
    private final Map<String, Outbound> outbound = new HashMap<>();
    private final Map<String, PeerInbox> inbound = new HashMap<>();
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, Daemons.named("peer-rpc-timer"));
    private volatile boolean isClosed;

    /** Receives messages from peers. Must not block for long. */
    interface Receiver {
        /** Handles a request. If the future fails, its error message is sent as the response. */
        CompletableFuture<byte[]> onAsk(String from, String method, byte[] data);

        void onTell(String from, String method, byte[] data);
    }

    private static final class Outbound {
        private long last;
        private final Map<Long, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();

        void fail(String why) {
            List.copyOf(pending.values()).forEach(answer -> answer.completeExceptionally(new PeerException(why)));
        }
    }

    /**
     * Creates the RPC endpoint of node {@code self}.
     *
     * @param run higher than the run number of any earlier process of this node
     * @param holdTime how long an out-of-order message waits for its predecessors
     */
    PeerRpc(String self, List<String> others, long run, Duration holdTime, Receiver receiver, Consumer<Message> out) {
        this.self = self;
        this.run = run;
        this.out = out;
        timer.setRemoveOnCancelPolicy(true);
        for (String other : others) {
            outbound.put(other, new Outbound());
            inbound.put(other, new PeerInbox(other, holdTime.toNanos(), receiver, body -> respond(other, body)));
        }
    }

    /**
     * Sends a request.
     *
     * @return the response; fails with an {@link IOException} on a timeout or a remote error
     */
    CompletableFuture<byte[]> ask(String node, String method, byte[] data, Duration timeout) {
        Outbound peer = outbound.get(node);
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        if (peer == null || isClosed) {
            answer.completeExceptionally(
                    new PeerException(peer == null ? "unknown node: node=" + node : "this node is closed"));
            return answer;
        }
        ObjectNode body = body(ASK, method, data);
        long number;
        synchronized (peer) {
            number = ++peer.last;
            peer.pending.put(number, answer);
            out.accept(new Message(self, node, body.put("n", number)));
        }
        answer.whenComplete((bytes, failure) -> peer.pending.remove(number));
        String late = "request timed out: node=" + node + ", what=" + method + ", timeoutMillis=" + timeout.toMillis();
        Runnable expire = () -> answer.completeExceptionally(new PeerException(late));
        try {
            var overdue = timer.schedule(expire, timeout.toNanos(), TimeUnit.NANOSECONDS);
            answer.whenComplete((bytes, failure) -> overdue.cancel(false));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new PeerException("this node is closed"));
        }
        return answer;
    }

    void failPending(String node) {
        Outbound peer = outbound.get(node);
        if (peer != null) {
            peer.fail("the link is closed: node=" + node);
        }
    }

    void tell(String node, String method, byte[] data) {
        Outbound peer = outbound.get(node);
        if (peer == null || isClosed) {
            return;
        }
        ObjectNode body = body(TELL, method, data);
        synchronized (peer) {
            out.accept(new Message(self, node, body.put("n", ++peer.last)));
        }
    }

    private ObjectNode body(String type, String method, byte[] data) {
        return Message.newBody(type).put("run", run).put("what", method).put("data", data);
    }

    private void respond(String node, ObjectNode body) {
        if (!isClosed) {
            out.accept(new Message(self, node, body));
        }
    }

    void onMessage(Message message) {
        PeerInbox from = inbound.get(message.source());
        if (from == null || isClosed) {
            return;
        }
        if (message.type().equals(ANSWER)) {
            from.execute(() -> onAnswer(message));
        } else {
            from.onMessage(message);
        }
    }

    /** Completes a pending request. Late and duplicate responses are ignored. */
    private void onAnswer(Message message) {
        ObjectNode body = message.body();
        Outbound peer = outbound.get(message.source());
        if (peer == null || body.path("run").longValue() != run) {
            return;
        }
        CompletableFuture<byte[]> request = peer.pending.get(body.path("n").longValue());
        if (request == null) {
            return;
        }
        JsonNode failure = body.get("failure");
        try {
            if (failure == null) {
                request.complete(body.path("data").binaryValue());
            } else {
                request.completeExceptionally(
                        new PeerException("request failed on the peer: node=" + message.source() + ", " + failure));
            }
        } catch (IOException e) {
            request.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        timer.shutdownNow();
        inbound.values().forEach(PeerInbox::close);
        outbound.values().forEach(peer -> peer.fail("this node is closed"));
    }
}
