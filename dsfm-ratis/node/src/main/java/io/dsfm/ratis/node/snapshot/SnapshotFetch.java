package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.stored.snapshot.SnapshotSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Pulls a snapshot file from another node's {@link SnapshotServer}, resuming after a lost link.
 *
 * <p>The chunks share a connection with the follower's acknowledgements. So only a few are in flight, and fewer when
 * they take noticeably longer than the fastest round trip. A busy CPU has the same effect as a full link, so one
 * full-size chunk is always in flight, even while the previous one is written.
 *
 * <p>Threading: see {@link SnapshotSource}.
 */
final class SnapshotFetch implements SnapshotSource {

    static final int IN_FLIGHT_MAX = 4;

    /** How long a chunk may hold up the messages behind it. */
    private static final long QUEUE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);
    /** After this long without a chunk, another node is a better source. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 50;

    private final SnapshotTurns.Source source;
    private final Function<Peer.Request.Builder, CompletableFuture<Peer.Reply>> ask;
    private final Runnable onRejected;
    private volatile long sizeBytes;

    /** Creates a transfer; {@code ask} sends a request to the source. */
    SnapshotFetch(
            SnapshotTurns.Source source,
            Function<Peer.Request.Builder, CompletableFuture<Peer.Reply>> ask,
            Runnable onRejected) {
        this.source = source;
        this.ask = ask;
        this.onRejected = onRejected;
    }

    @Override
    public String node() {
        return source.node();
    }

    @Override
    public EntryId entry() {
        return source.entry();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void reject() {
        onRejected.run();
    }

    private record Chunk(Peer.SnapshotRead request, CompletableFuture<Reply> reply) {}

    private record Reply(Peer.SnapshotChunk chunk, long tookNanos) {}

    @Override
    public void copyTo(OutputStream out) throws IOException {
        Queue<Chunk> inFlight = new ArrayDeque<>();
        inFlight.add(request(0)); // alone, because its reply tells the size
        long nextOffset = SnapshotServer.CHUNK_BYTES_MAX;
        long fastestNanos = Long.MAX_VALUE;
        int window = 1;
        byte[] buffer = new byte[SnapshotServer.CHUNK_BYTES_MAX]; // writeTo would allocate one per chunk
        while (!inFlight.isEmpty()) {
            Reply reply = await(inFlight.remove());
            sizeBytes = sizeOf(reply.chunk());
            fastestNanos = Math.min(fastestNanos, reply.tookNanos());
            window = nextWindow(window, reply.tookNanos() - fastestNanos);
            while (inFlight.size() < window && nextOffset < sizeBytes) {
                inFlight.add(request(nextOffset));
                nextOffset += SnapshotServer.CHUNK_BYTES_MAX;
            }
            reply.chunk().getData().copyTo(buffer, 0);
            out.write(buffer, 0, reply.chunk().getData().size());
        }
    }

    private long sizeOf(Peer.SnapshotChunk chunk) throws UnavailableException {
        if (chunk.getData().isEmpty()) {
            reject();
            throw new UnavailableException(node() + " cannot read its snapshot: " + chunk.getError());
        }
        return chunk.getSizeBytes();
    }

    /** Returns how many chunks may be in flight: additive increase, multiplicative decrease. */
    static int nextWindow(int window, long queuedNanos) {
        return queuedNanos > QUEUE_NANOS_MAX ? Math.max(1, window / 2) : Math.min(IN_FLIGHT_MAX, window + 1);
    }

    private Chunk request(long offset) {
        Peer.SnapshotRead request = Peer.SnapshotRead.newBuilder()
                .setEntry(PeerCodec.encode(entry()))
                .setOffset(offset)
                .setLength(SnapshotServer.CHUNK_BYTES_MAX)
                .build();
        return new Chunk(request, send(request));
    }

    private CompletableFuture<Reply> send(Peer.SnapshotRead request) {
        long startNanos = System.nanoTime();
        return ask.apply(Peer.Request.newBuilder().setSnapshotRead(request))
                .thenApply(reply -> new Reply(reply.getSnapshotChunk(), System.nanoTime() - startNanos));
    }

    private Reply await(Chunk chunk) throws IOException {
        long startNanos = System.nanoTime();
        try {
            for (CompletableFuture<Reply> reply = chunk.reply(); ; reply = send(chunk.request())) {
                try {
                    return reply.get(SILENT_NANOS, TimeUnit.NANOSECONDS);
                } catch (ExecutionException | TimeoutException e) {
                    if (System.nanoTime() - startNanos >= SILENT_NANOS) {
                        throw new UnavailableException(node() + " stopped sending its snapshot: " + e.getMessage());
                    }
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while fetching a snapshot");
        }
    }
}
