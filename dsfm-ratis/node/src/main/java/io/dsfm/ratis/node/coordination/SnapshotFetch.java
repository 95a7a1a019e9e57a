package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.snapshot.SnapshotSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Pulls a snapshot file from another node's {@link SnapshotServer}, resuming after a lost link.
 *
 * <p>The chunks share a connection with the follower's acknowledgements. So only one chunk is in flight, and its size
 * shrinks when it takes noticeably longer than the fastest round trip.
 *
 * <p>Threading: see {@link SnapshotSource}.
 */
final class SnapshotFetch implements SnapshotSource {

    static final int CHUNK_BYTES_MIN = 32 << 10;

    /** How long a chunk may hold up the messages behind it. */
    private static final long QUEUE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);
    /** After this long without a chunk, another node is a better source. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 50;

    private final SnapshotTurns.Source source;
    private final Function<byte[], CompletableFuture<byte[]>> ask;
    private final Runnable onRejected;
    private volatile long sizeBytes;

    /** Creates a transfer; {@code ask} sends a request to the source. */
    SnapshotFetch(SnapshotTurns.Source source, Function<byte[], CompletableFuture<byte[]>> ask, Runnable onRejected) {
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

    @Override
    public void copyTo(OutputStream out) throws IOException {
        int chunkBytes = CHUNK_BYTES_MIN;
        long fastestNanos = Long.MAX_VALUE;
        long offset = 0;
        do {
            long startNanos = System.nanoTime();
            byte[] reply = request(new SnapshotMessages.Read(entry(), offset, chunkBytes).encode());
            long tookNanos = System.nanoTime() - startNanos;
            fastestNanos = Math.min(fastestNanos, tookNanos);
            chunkBytes = nextChunkBytes(chunkBytes, tookNanos - fastestNanos);
            int length = reply.length - Long.BYTES;
            long size = length > 0 ? ByteBuffer.wrap(reply).getLong() : -1;
            if (size < 0) {
                reject();
                throw new UnavailableException(node() + " cannot read its snapshot: "
                        + (length > 0 ? new String(reply, Long.BYTES, length, StandardCharsets.UTF_8) : "no data"));
            }
            sizeBytes = size;
            out.write(reply, Long.BYTES, length);
            offset += length;
        } while (offset < sizeBytes);
    }

    /** Additive increase, multiplicative decrease. */
    static int nextChunkBytes(int chunkBytes, long queuedNanos) {
        return queuedNanos > QUEUE_NANOS_MAX
                ? Math.max(CHUNK_BYTES_MIN, chunkBytes / 2)
                : Math.min(SnapshotServer.CHUNK_BYTES_MAX, chunkBytes + CHUNK_BYTES_MIN / 2);
    }

    private byte[] request(byte[] body) throws IOException {
        long startNanos = System.nanoTime();
        try {
            while (true) {
                try {
                    return ask.apply(body).get(SILENT_NANOS, TimeUnit.NANOSECONDS);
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
