package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reorders the messages from one peer and delivers them to the receiver. When the peer restarts, its sequence numbers
 * start over and messages from its previous run are dropped.
 *
 * <p>Threading: any thread may enqueue. All processing runs on one internal thread.
 */
final class PeerInbox implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerInbox.class);
    private static final long NONE = Long.MIN_VALUE;

    private final String node;
    private final long holdNanos;
    private final PeerRpc.Receiver receiver;
    private final Consumer<ObjectNode> respond;
    private final ScheduledThreadPoolExecutor executor;
    private Resequencer<Message> order;
    private long run = NONE;
    private @Nullable Future<?> alarm;

    PeerInbox(String node, long holdNanos, PeerRpc.Receiver receiver, Consumer<ObjectNode> respond) {
        this.node = node;
        this.holdNanos = holdNanos;
        this.receiver = receiver;
        this.respond = respond;
        this.order = new Resequencer<>(holdNanos);
        this.executor = new ScheduledThreadPoolExecutor(1, Daemons.named("peer-rpc-" + node), new DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
    }

    /** Runs a task on this peer's thread, unless closed. */
    void execute(Runnable task) {
        executor.execute(task);
    }

    void onMessage(Message message) {
        execute(() -> {
            long sendersRun = message.body().path("run").longValue();
            long number = message.body().path("n").longValue();
            if (sendersRun < run || number < 1) {
                return;
            }
            if (sendersRun > run) {
                run = sendersRun;
                order = new Resequencer<>(holdNanos);
            }
            deliver(order.offer(number, message, System.nanoTime()));
        });
    }

    private void deliver(List<Message> messages) {
        messages.forEach(this::deliver);
        if (alarm != null) {
            alarm.cancel(false);
        }
        long due = order.dueNanos();
        if (due != Resequencer.NEVER) {
            Runnable expire = () -> deliver(order.expire(System.nanoTime()));
            alarm = executor.schedule(expire, due - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private void deliver(Message message) {
        long sendersRun = message.body().path("run").longValue();
        long number = message.body().path("n").longValue();
        String method = message.body().path("what").asText();
        try {
            byte[] data = message.body().path("data").binaryValue();
            if (data == null) {
                LOG.warn("ignoring a message without data: from={}, what={}", node, method);
            } else if (message.type().equals(PeerRpc.TELL)) {
                receiver.onTell(node, method, data);
            } else {
                ObjectNode response =
                        Message.newBody(PeerRpc.ANSWER).put("run", sendersRun).put("n", number);
                ask(method, data)
                        .handle((answer, failure) -> failure == null
                                ? response.put("data", answer)
                                : response.put("failure", String.valueOf(failure.getMessage())))
                        .thenAccept(respond);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot handle message: from={}, what={}, {}", node, method, e.toString());
        }
    }

    private CompletableFuture<byte[]> ask(String method, byte[] data) {
        try {
            return receiver.onAsk(node, method, data);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
