package io.dsfm.maelstrom.harness.net;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A client on the simulated network with one request in flight at a time. Late replies are ignored.
 *
 * <p>Threading: one thread sends requests, and the network's thread delivers replies.
 */
public final class RpcClient implements AutoCloseable {

    private static final Set<String> ALWAYS_ALLOWED = Set.of("type", "msg_id", "in_reply_to");

    private static final long POLL_NANOS = 200_000_000;

    private final Network network;
    private final String id;
    private final AtomicInteger messageIds = new AtomicInteger();
    private volatile @Nullable Pending pending;

    private record Pending(int messageId, BlockingQueue<ObjectNode> reply) {}

    /** Attaches to the network under a new client id. */
    public RpcClient(Network network) {
        this.network = network;
        this.id = network.attachClient(this::onMessage);
    }

    private void onMessage(Message message) {
        Pending waiting = pending;
        if (waiting != null && message.body().path("in_reply_to").asInt(-1) == waiting.messageId()) {
            waiting.reply().offer(message.body());
        }
    }

    /** Sends a request without waiting for the reply. */
    public void tell(String destination, ObjectNode body) {
        network.send(new Message(id, destination, body.deepCopy().put("msg_id", messageIds.incrementAndGet())));
    }

    /**
     * Sends a request and waits for the reply.
     *
     * @param body the request, without {@code msg_id}
     * @param replyKeys the exact fields that the reply must have, besides its type and ids
     * @return the body of the {@code _ok} reply; a malformed reply fails the run, as it would under Maelstrom
     * @throws RpcException on an error reply or a timeout, and as soon as the run has failed
     */
    public ObjectNode ask(String destination, ObjectNode body, Set<String> replyKeys, Duration timeout)
            throws RpcException, InterruptedException {
        int messageId = messageIds.incrementAndGet();
        Pending waiting = new Pending(messageId, new ArrayBlockingQueue<>(1));
        pending = waiting;
        ObjectNode request = body.deepCopy().put("msg_id", messageId);
        network.send(new Message(id, destination, request));
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); left > 0 && network.error() == null; left = deadline - System.nanoTime()) {
            ObjectNode reply = waiting.reply().poll(Math.min(left, POLL_NANOS), TimeUnit.NANOSECONDS);
            if (reply != null) {
                return checked(destination, request, reply, replyKeys);
            }
        }
        throw new RpcException(ErrorCode.TIMEOUT.code(), "no answer: node=" + destination + ", timeout=" + timeout);
    }

    private ObjectNode checked(String destination, ObjectNode request, ObjectNode reply, Set<String> replyKeys)
            throws RpcException {
        String type = reply.path("type").asText();
        if (type.equals("error")) {
            if (!reply.path("code").isInt()) {
                throw malformed(destination, "error without a code", request, reply);
            }
            throw new RpcException(
                    reply.path("code").intValue(), reply.path("text").asText());
        }
        if (!type.equals(request.path("type").asText() + "_ok")) {
            throw malformed(destination, "unexpected type", request, reply);
        }
        for (String key : replyKeys) {
            if (!reply.has(key)) {
                throw malformed(destination, "missing " + key, request, reply);
            }
        }
        for (Map.Entry<String, JsonNode> entry : reply.properties()) {
            String name = entry.getKey();
            boolean isRequested = name.equals("dsfm_started") && request.has("dsfm_await_start");
            if (!replyKeys.contains(name) && !ALWAYS_ALLOWED.contains(name) && !isRequested) {
                throw malformed(destination, "unknown key " + name, request, reply);
            }
        }
        return reply;
    }

    /** Fails the run because a reply does not match its request, and returns the exception to throw. */
    public RpcException malformed(String destination, String problem, JsonNode request, JsonNode reply) {
        String description = "malformed reply: node=" + destination + ", problem=" + problem + ", request=" + request
                + ", line=" + reply;
        network.fail(description);
        return new RpcException(ErrorCode.TIMEOUT.code(), description);
    }

    @Override
    public void close() {
        network.detach(id);
    }
}
