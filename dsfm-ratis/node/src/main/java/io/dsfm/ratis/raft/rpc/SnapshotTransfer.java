package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.jspecify.annotations.Nullable;

/**
 * Sends one snapshot to one follower in ordered chunks, resuming at the first unacknowledged chunk after a lost link.
 * The window adapts to the round-trip time, so that on a slow link other messages do not queue behind many chunks.
 *
 * <p>Threading: one thread, which blocks on replies and can be interrupted at any time. A second thread reads the chunks,
 * because Ratis builds them under the division's lock. A leader that steps down holds that lock while it waits for the
 * first thread to exit.
 */
final class SnapshotTransfer {

    /** The largest window, in chunks. Enough to fill a fast link with high latency. */
    private static final int WINDOW_MAX = 32;

    /** The window shrinks above this round-trip time, because a follower that misses heartbeats starts an election. */
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** The follower's end of the transfer. */
    interface Receiver {

        CompletableFuture<InstallSnapshotReplyProto> send(InstallSnapshotRequestProto chunk);

        /** Waits for the link to come up; returns false if the transfer should be abandoned. */
        boolean awaitLink() throws IOException;

        void onAnswered();
    }

    private final Iterator<InstallSnapshotRequestProto> chunks;
    private final Receiver receiver;
    private final Deque<InstallSnapshotRequestProto> toResend = new ArrayDeque<>();
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private int window = 1;
    /** The chunk that is being read, or null after the last one. */
    private @Nullable CompletableFuture<InstallSnapshotRequestProto> next;

    /** A chunk in flight. {@code isAlone} means that no other chunk was in flight when it was sent. */
    private record Sent(
            InstallSnapshotRequestProto chunk,
            boolean isAlone,
            long atNanos,
            CompletableFuture<InstallSnapshotReplyProto> answer) {}

    SnapshotTransfer(Iterator<InstallSnapshotRequestProto> chunks, Receiver receiver) {
        this.chunks = chunks;
        this.receiver = receiver;
    }

    /**
     * Sends all chunks.
     *
     * @return the last reply, or the first one that ends the transfer early; null if the link stays down
     * @throws IOException if the follower fails to process a chunk
     */
    @Nullable
    InstallSnapshotReplyProto run() throws IOException {
        ExecutorService reader = Executors.newSingleThreadExecutor(Daemons.named("snapshot-reader"));
        try {
            return run(reader);
        } finally {
            reader.shutdown();
        }
    }

    private @Nullable InstallSnapshotReplyProto run(Executor reader) throws IOException {
        InstallSnapshotReplyProto reply = null;
        readAhead(reader);
        while (receiver.awaitLink()) {
            send(reader);
            Sent first = inFlight.peek();
            if (first == null) {
                return reply;
            }
            try {
                reply = PeerServerRpc.await(first.answer());
            } catch (PeerException e) {
                if (first.isAlone() && !e.isLinkFailure()) {
                    throw e;
                }
                // The link was lost, or the network may have reordered the chunks.
                rewind();
                continue;
            }
            inFlight.remove();
            receiver.onAnswered();
            window = System.nanoTime() - first.atNanos() < ROUND_TRIP_NANOS_MAX
                    ? Math.min(window + 1, WINDOW_MAX)
                    : Math.max(window - 1, 1);
            if (!reply.getServerReply().getSuccess() || reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
                return reply;
            }
        }
        return null;
    }

    private void send(Executor reader) throws IOException {
        while (inFlight.size() < window && (!toResend.isEmpty() || next != null)) {
            InstallSnapshotRequestProto chunk = toResend.isEmpty() ? takeNext(reader) : toResend.remove();
            inFlight.add(new Sent(chunk, inFlight.isEmpty(), System.nanoTime(), receiver.send(chunk)));
        }
    }

    private InstallSnapshotRequestProto takeNext(Executor reader) throws IOException {
        InstallSnapshotRequestProto chunk = PeerServerRpc.await(Objects.requireNonNull(next));
        readAhead(reader);
        return chunk;
    }

    private void readAhead(Executor reader) {
        next = chunks.hasNext() ? CompletableFuture.supplyAsync(chunks::next, reader) : null;
    }

    private void rewind() {
        while (!inFlight.isEmpty()) {
            toResend.addFirst(inFlight.removeLast().chunk());
        }
        window = 1;
    }
}
