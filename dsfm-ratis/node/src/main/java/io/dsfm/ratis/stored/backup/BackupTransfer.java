package io.dsfm.ratis.stored.backup;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One backup in progress. Its thread fills a chunk, waits for a request, and replies with the chunk. Catching up or
 * verifying a large snapshot can outlast the request timeout, so a request that waits too long gets an empty chunk.
 *
 * <p>Threading: {@link #ask} and {@link #end} on any thread.
 */
final class BackupTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(BackupTransfer.class);
    private static final int CHUNK_BYTES = 256 << 10;
    /** A request gets an empty chunk after waiting for this fraction of the timeout. */
    private static final int REQUEST_TIMEOUT_DIVISOR = 4;

    private final long id;
    private final Duration timeout;
    private final Content content;
    private final BlockingQueue<CompletableFuture<BackupPiece>> requests = new LinkedBlockingQueue<>();
    private volatile @Nullable Thread thread;
    /** Whether the receiver has stopped sending requests. Accessed only by the transfer's thread. */
    private boolean isAbandoned;

    interface Content {
        void writeTo(OutputStream out) throws IOException, DamagedDataException;
    }

    BackupTransfer(long id, Duration timeout, Content content) {
        this.id = id;
        this.timeout = timeout;
        this.content = content;
    }

    /** Starts the thread, which runs {@code ended} when it finishes. */
    void start(Runnable ended) {
        Thread started = Daemons.named("dsfm-backup-" + id).newThread(() -> run(ended));
        thread = started;
        started.start();
    }

    /** Requests the next chunk. */
    void ask(CompletableFuture<BackupPiece> chunk) {
        requests.add(chunk);
        BackupPiece nothingYet = BackupPiece.newBuilder().setBackupId(id).build();
        chunk.completeOnTimeout(nothingYet, timeout.toMillis() / REQUEST_TIMEOUT_DIVISOR, TimeUnit.MILLISECONDS);
    }

    void end() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    private void run(Runnable ended) {
        Exception failure = null;
        try (ChunkStream chunks = new ChunkStream()) {
            content.writeTo(chunks);
            chunks.sendChunk(true);
        } catch (IOException | DamagedDataException | RuntimeException e) {
            failure = e;
            LOG.info("backup aborted: {}", e.toString());
            if (!isAbandoned) {
                failNext(e);
            }
        } finally {
            ended.run();
            Exception why = failure == null ? new IOException("the backup has ended") : failure;
            requests.forEach(request -> request.completeExceptionally(why));
        }
    }

    private void failNext(Exception failure) {
        try {
            completeNext(request -> request.completeExceptionally(failure));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Completes the next pending request.
     *
     * @param completion completes a request, and returns false if it was already complete
     * @return false if no request arrived in time
     */
    private boolean completeNext(Predicate<CompletableFuture<BackupPiece>> completion) throws InterruptedException {
        while (true) {
            CompletableFuture<BackupPiece> request = requests.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (request == null) {
                return false;
            }
            boolean isDelivered = completion.test(request); // false if it has timed out with an empty chunk
            if (isDelivered) {
                return true;
            }
        }
    }

    /** Cuts the stream into chunks and sends one in reply to each request. */
    private final class ChunkStream extends OutputStream {
        private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                if (!chunk.hasRemaining()) {
                    sendChunk(false);
                }
                int taken = Math.min(count - done, chunk.remaining());
                chunk.put(bytes, offset + done, taken);
                done += taken;
            }
        }

        private void sendChunk(boolean isLast) throws IOException {
            BackupPiece full = BackupPiece.newBuilder()
                    .setBackupId(id)
                    .setData(ByteString.copyFrom(chunk.flip()))
                    .setLast(isLast)
                    .build();
            try {
                isAbandoned = !completeNext(request -> request.complete(full));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the node is shutting down");
            }
            if (isAbandoned) {
                throw new IOException("no request for the next chunk within " + timeout.toSeconds() + " s");
            }
            chunk.clear();
        }
    }
}
