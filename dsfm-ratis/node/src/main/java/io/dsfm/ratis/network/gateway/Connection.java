package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.InputTiming;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.LeaderChanged;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Settlement;
import io.dsfm.ratis.tls.Caller;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The node's side of one client connection. It encodes released results on the caller's thread, and passes the frames to
 * the connection's event loop at each {@link #flush}.
 *
 * <p>Threading: results come from one thread at a time; other methods may be called by any thread.
 *
 * <p>Invariants: messages are sent in the order of the calls, across threads; {@link #closed} never returns to false.
 *
 * <p>Failure: if there is no direct memory for a result, the connection is closed, and the caller is unaffected.
 */
final class Connection implements OutcomeSink {

    private final Channel channel;
    private final ConnectionPublisher publisher;
    private final SubmitGate gate;
    private final AccessGuard guard;
    /** Pending tasks, in order. Any thread adds, and the event loop runs them. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Runnable runScheduled = this::runScheduled;
    private final OutcomeEncoder released;
    /** Bytes of buffered results not yet reserved with the publisher. */
    private long unreservedBytes;

    private List<SessionOpened> opened = new ArrayList<>();
    /** Set when the channel is closed or closing. Nothing more is sent. */
    private volatile boolean closed;
    /** Null until a request asks for its timing. Written by the event loop. */
    private volatile @Nullable TimedRequests timed;

    Connection(Channel channel, ConnectionPublisher publisher, SubmitGate gate, AccessGuard guard) {
        this.channel = channel;
        this.publisher = publisher;
        this.gate = gate;
        this.guard = guard;
        this.released = new OutcomeEncoder(channel.alloc(), publisher);
    }

    @Override
    public Caller caller() {
        return guard.caller();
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

    boolean isClosed() {
        return closed;
    }

    /** Sends the request's timing ahead of its final result. Called on the event loop. */
    void time(long clientId, long requestNumber, EntryTimer timer) {
        TimedRequests requests = timed;
        if (requests == null) {
            requests = new TimedRequests(timer);
            timed = requests;
        }
        requests.add(clientId, requestNumber, System.nanoTime());
    }

    /** The timing is queued at once, and outcomes only by {@link #flush}, so it arrives first and needs no flush itself. */
    private void sendTiming(long clientId, long requestNumber, long index) {
        TimedRequests requests = timed;
        InputTiming timing = requests == null ? null : requests.take(clientId, requestNumber, index);
        if (timing != null) {
            execute(() ->
                    publisher.send(NodeFrame.newBuilder().setInputTiming(timing).build()));
        }
    }

    private void endTiming(Outcome outcome, TimedRequests requests) {
        boolean isFinal = !outcome.getProvisional()
                && outcome.getKind() != OutcomeKind.OUT_OF_ORDER
                && outcome.getSettlement() != Settlement.REVOKED
                && outcome.getSettlement() != Settlement.ABANDONED;
        if (isFinal && outcome.getKind() == OutcomeKind.EXECUTED) {
            sendTiming(outcome.getClientId(), outcome.getRequestNumber(), outcome.getIndex());
        } else if (isFinal) {
            requests.forget(outcome.getClientId(), outcome.getRequestNumber());
        }
    }

    @Override
    public void onOutcome(Outcome outcome) {
        if (closed) {
            return;
        }
        TimedRequests requests = timed;
        if (requests != null) {
            endTiming(outcome, requests);
        }
        try {
            onBuffered(released.add(outcome));
        } catch (OutOfMemoryError e) {
            onOutOfMemory(e);
        }
    }

    @Override
    public void onResult(
            long clientId,
            long sessionId,
            long requestNumber,
            long index,
            long sequence,
            long timestampNanos,
            boolean isProvisional,
            byte[] output,
            int offset) {
        if (closed) {
            return;
        }
        if (!isProvisional) {
            sendTiming(clientId, requestNumber, index);
        }
        try {
            onBuffered(released.addResult(
                    clientId,
                    sessionId,
                    requestNumber,
                    index,
                    sequence,
                    timestampNanos,
                    isProvisional,
                    output,
                    offset));
        } catch (OutOfMemoryError e) {
            onOutOfMemory(e);
        }
    }

    @Override
    public void onConfirmed(long clientId, long sessionId, long requestNumber, long index, long sequence) {
        if (closed) {
            return;
        }
        sendTiming(clientId, requestNumber, index);
        try {
            onBuffered(released.addConfirmed(clientId, sessionId, requestNumber, index, sequence));
        } catch (OutOfMemoryError e) {
            onOutOfMemory(e);
        }
    }

    private void onBuffered(long bytes) {
        unreservedBytes += bytes;
        if (unreservedBytes >= OutcomeEncoder.FRAME_BYTES) {
            reserve();
        }
    }

    private void onOutOfMemory(OutOfMemoryError failure) {
        closed = true;
        released.discard();
        execute(() -> publisher.onOutOfMemory(failure));
    }

    /** Reserves send buffer space for the buffered results, and disconnects the client if there is none. */
    private void reserve() {
        long bytes = unreservedBytes;
        unreservedBytes = 0;
        if (!publisher.reserve(bytes)) {
            closed = true;
            released.discard();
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
            released.discard();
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
        for (OutcomeFrame frame = released.poll(); frame != null; frame = released.poll()) {
            execute(frame);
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
                channel.eventLoop().execute(runScheduled);
            } catch (RejectedExecutionException e) {
                closed = true;
                isScheduled.set(false); // first, so that a task that is added from now on is dropped by its own caller
                dropTasks();
            }
        }
    }

    private void dropTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (task instanceof OutcomeFrame frame) {
                frame.discard();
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

    @Nullable
    SocketAddress remoteAddress() {
        return channel.remoteAddress();
    }

    String describeCaller() {
        return "caller=" + (caller().name().isEmpty() ? "anonymous" : caller().name()) + ", address="
                + channel.remoteAddress();
    }
}
