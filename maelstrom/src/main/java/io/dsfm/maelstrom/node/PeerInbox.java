package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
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
    private final Answers answers;
    private final ScheduledExecutorService timer;
    private final ExecutorService executor;
    private Resequencer<Message> order;
    private long run = NONE;
    private @Nullable Future<?> alarm;

    /** Sends a response: either the data or a failure. */
    interface Answers {
        void answer(String node, long requestRun, long number, byte[] data, @Nullable Throwable failure);
    }

    PeerInbox(String node, long holdNanos, PeerRpc.Receiver receiver, Answers answers, ScheduledExecutorService timer) {
        this.node = node;
        this.holdNanos = holdNanos;
        this.receiver = receiver;
        this.answers = answers;
        this.timer = timer;
        this.order = new Resequencer<>(holdNanos);
        this.executor = Executors.newSingleThreadExecutor(Daemons.named("peer-rpc-" + node));
    }

    /** Runs a task on this peer's thread, unless closed. */
    void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            // closed, so the task is dropped
        }
    }

    /** Enqueues a request or one-way message. */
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
        Future<?> before = alarm;
        if (before != null) {
            before.cancel(false);
            alarm = null;
        }
        long due = order.dueNanos();
        if (due != Resequencer.NEVER) {
            try {
                alarm = timer.schedule(
                        () -> execute(() -> deliver(order.expire(System.nanoTime()))),
                        Math.max(0, due - System.nanoTime()),
                        TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // closed, so held messages are dropped
            }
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
                ask(method, data)
                        .whenComplete((answer, failure) -> answers.answer(node, sendersRun, number, answer, failure));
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
