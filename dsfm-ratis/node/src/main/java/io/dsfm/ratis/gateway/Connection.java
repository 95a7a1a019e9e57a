package io.dsfm.ratis.gateway;

import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.LeaderChanged;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SessionOpened;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The node's side of one client connection. It buffers released results and passes them to the connection's event loop
 * in one task per {@link #flush}.
 *
 * <p>Threading: results come from one thread at a time; other methods may be called by any thread.
 *
 * <p>Invariants: messages are sent in the order of the calls, across threads; {@link #closed} never returns to false.
 */
final class Connection implements OutcomeSink {

    private final Channel channel;
    private final ConnectionPublisher publisher;
    private final SubmitGate gate;
    private final AccessGuard guard;
    /** Pending tasks, in order. Any thread adds, and the event loop runs them. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private List<Outcome> released = new ArrayList<>();
    /** Bytes of buffered results not yet reserved with the publisher. */
    private long unreservedBytes;

    private List<SessionOpened> opened = new ArrayList<>();
    /** Set when the channel is closed or closing. Nothing more is sent. */
    private volatile boolean closed;

    Connection(Channel channel, ConnectionPublisher publisher, SubmitGate gate, AccessGuard guard) {
        this.channel = channel;
        this.publisher = publisher;
        this.gate = gate;
        this.guard = guard;
    }

    @Override
    public String clientName() {
        return guard.name();
    }

    @Override
    public String keyOwner() {
        return guard.keyOwner();
    }

    /** Closes this connection because the client id is now attached to another one, which receives its results. */
    void onReplaced(long clientId) {
        closed = true;
        execute(() -> publisher.goodbye(
                GoodbyeReason.REPLACED, "replaced by a newer connection of the same client: clientId=" + clientId));
    }

    void onClosed() {
        closed = true;
    }

    @Override
    public void onOutcome(Outcome outcome) {
        if (closed) {
            return;
        }
        released.add(outcome);
        unreservedBytes += ConnectionPublisher.sizeBytes(outcome);
        if (unreservedBytes >= ConnectionPublisher.BATCH_BYTES) {
            reserve();
        }
    }

    /** Reserves send buffer space for the buffered results, and disconnects the client if there is none. */
    private void reserve() {
        long bytes = unreservedBytes;
        unreservedBytes = 0;
        if (!publisher.reserve(bytes)) {
            closed = true;
            released = List.of();
            execute(publisher::onTooSlow);
        }
    }

    @Override
    public void onSessionOpened(SessionOpened session) {
        if (!closed) {
            opened.add(session);
        }
    }

    @Override
    public void flush() {
        if (closed) {
            return;
        }
        if (!opened.isEmpty()) {
            List<SessionOpened> sessions = opened;
            opened = new ArrayList<>();
            execute(() -> sessions.forEach(session ->
                    send(NodeFrame.newBuilder().setSessionOpened(session).build())));
        }
        if (unreservedBytes > 0) {
            reserve();
        }
        if (!released.isEmpty()) {
            List<Outcome> outcomes = released;
            released = new ArrayList<>();
            execute(() -> publisher.sendReserved(outcomes));
        }
    }

    @Override
    public void onRefused(Refusal refusal) {
        execute(() -> {
            if (refusal.getClientId() != 0) {
                gate.onRefused(refusal.getClientId(), refusal.getRequestNumber());
            }
            guard.onRefused(refusal);
            send(NodeFrame.newBuilder().setRefusal(refusal).build());
        });
    }

    @Override
    public void onLeaderChanged(Leader leader) {
        execute(() -> send(NodeFrame.newBuilder()
                .setLeaderChanged(LeaderChanged.newBuilder().setLeader(leader))
                .build()));
    }

    /**
     * Runs the task on the event loop after all earlier tasks, inline if the caller is the event loop. The task is
     * dropped if the event loop has terminated.
     */
    void execute(Runnable task) {
        tasks.add(task);
        if (channel.eventLoop().inEventLoop()) {
            runTasks();
        } else if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::runScheduled);
            } catch (RejectedExecutionException e) {
                closed = true;
            }
        }
    }

    /** Runs the task after a delay, unless the connection is already closed. Called on the event loop. */
    void schedule(long delayMillis, Runnable task) {
        if (!closed) {
            var unused = channel.eventLoop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void runScheduled() {
        isScheduled.set(false);
        runTasks();
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private void send(NodeFrame frame) {
        publisher.send(frame);
        channel.flush();
    }
}
