package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Reads chunks in order, several at a time. Chunks are small, so a remote store's latency would otherwise dominate.
 *
 * <p>Threading: one thread, with its own pool.
 */
public final class ChunkReader implements AutoCloseable {

    private static final int READ_AHEAD = 12;

    private final Archive archive;
    private final long identity;
    private final Iterator<LogChunk> unread;
    private final Queue<Future<ChunkContent>> ahead = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.shared("dsfm-archive"));

    public ChunkReader(Archive archive, long identity, List<LogChunk> chunks) {
        this.archive = archive;
        this.identity = identity;
        unread = chunks.iterator();
    }

    /** Returns the next chunk. If that fails, the next call goes on with the chunk after it. */
    public ChunkContent next() throws IOException {
        while (ahead.size() < READ_AHEAD && unread.hasNext()) {
            LogChunk chunk = unread.next();
            ahead.add(threads.submit(() -> chunk.read(archive, identity)));
        }
        return await(ahead.remove());
    }

    static <T> T await(Future<T> result) throws IOException {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
