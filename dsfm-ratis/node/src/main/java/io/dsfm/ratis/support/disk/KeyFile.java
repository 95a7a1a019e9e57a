package io.dsfm.ratis.support.disk;

import io.dsfm.ratis.core.KeyStorage;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a replica's idempotency keys in a scratch file, and reuses the slots of freed chunks. The file is created for the
 * first chunk and unlinked immediately, so a crash leaves nothing behind.
 *
 * <p>Threading: a background thread owns the slots and writes. {@link #store} blocks only if that thread is far behind.
 *
 * <p>Failure: a chunk that cannot be written stays on the heap, so a full disk never changes a result. Before such
 * chunks exhaust the heap, {@link #store} throws {@link UncheckedIOException}.
 */
public final class KeyFile implements KeyStorage {

    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
    private static final int UNWRITTEN_CHUNKS_MAX = 64;
    private static final int FAILED_CHUNKS_MAX = 128;
    /** Without these fsyncs, the kernel would write the file in bursts that delay the log's fsync. */
    private static final int CHUNKS_PER_FSYNC = 16;

    /** Not a channel, which an interrupt of one reader would close for all. */
    private record Handles(RandomAccessFile writing, RandomAccessFile reading) {}

    private final Path directory;
    private final Executor writer;
    private final Semaphore unwritten = new Semaphore(UNWRITTEN_CHUNKS_MAX);
    private final BitSet usedSlots = new BitSet();
    private final BitSet unerasedSlots = new BitSet();
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private volatile @Nullable Handles handles;
    private volatile boolean isUsed;
    private volatile @Nullable IOException failure;
    private long written;
    private int failedChunks;

    /** Uses {@code java.io.tmpdir}, for tools that must not write to a data directory. */
    public KeyFile() {
        this(Path.of(System.getProperty("java.io.tmpdir")));
    }

    public KeyFile(Path directory) {
        this(directory, writerThread());
    }

    KeyFile(Path directory, Executor writer) {
        this.directory = directory;
        this.writer = writer;
    }

    /** The thread ends when it is idle, so it needs no shutdown. */
    private static Executor writerThread() {
        var pool =
                new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("keys"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public Chunk store(byte[] bytes) {
        if (failure != null) {
            throw new UncheckedIOException(
                    "cannot write idempotency keys: directory=" + directory + ", " + failure, failure);
        }
        FileChunk chunk = new FileChunk(bytes);
        isUsed = true;
        unwritten.acquireUninterruptibly();
        writer.execute(chunk::write);
        return chunk;
    }

    @Override
    public void eraseFreed() {
        writer.execute(() -> {
            for (int slot : unerasedSlots.stream().toArray()) {
                zero(slot, chunkBytes());
            }
        });
    }

    private void zero(int slot, int length) {
        try {
            writeSlot(slot, new byte[length]);
            unerasedSlots.clear(slot);
        } catch (IOException e) {
            warning.log(LOG, Level.WARN, "not erased", "cannot erase expired idempotency keys, will retry: " + e);
        }
    }

    private void writeSlot(int slot, byte[] content) throws IOException {
        RandomAccessFile file = open().writing;
        file.seek((long) slot * chunkBytes());
        file.write(content);
        written++;
        if (written % CHUNKS_PER_FSYNC == 0) {
            file.getFD().sync();
        }
    }

    @Override
    public long newSeed() {
        return new SecureRandom().nextLong();
    }

    @Override
    public void close() {
        if (isUsed) {
            writer.execute(this::closeHandles);
        }
    }

    private void closeHandles() {
        Handles open = handles;
        if (open != null) {
            CloseHelper.quietCloseAll(open.reading, open.writing); // the content is no longer needed
        }
    }

    private Handles open() throws IOException {
        if (handles == null) {
            File file = Files.createTempFile(directory, "dsfm-keys-", ".tmp").toFile();
            try {
                handles = new Handles(new RandomAccessFile(file, "rw"), new RandomAccessFile(file, "r"));
            } finally {
                if (!file.delete()) {
                    file.deleteOnExit(); // Windows cannot unlink an open file
                }
            }
        }
        return handles;
    }

    private final class FileChunk implements Chunk {
        /** Null once the chunk is in its slot. */
        private volatile byte @Nullable [] bytes;

        private int slot;

        FileChunk(byte[] bytes) {
            this.bytes = bytes;
        }

        void write() {
            slot = usedSlots.nextClearBit(0);
            usedSlots.set(slot);
            unerasedSlots.clear(slot);
            try {
                writeSlot(slot, bytes);
                bytes = null;
            } catch (IOException e) {
                failedChunks++;
                if (failedChunks == FAILED_CHUNKS_MAX) {
                    failure = e;
                }
                String text = "cannot write idempotency keys, keeping them on the heap: directory=" + directory;
                warning.log(LOG, Level.WARN, "not written", DiskFault.explain(text, e));
            } finally {
                unwritten.release();
            }
        }

        @Override
        public void read(int offset, byte[] target, int at, int length) {
            byte[] onHeap = bytes;
            if (onHeap != null) {
                System.arraycopy(onHeap, offset, target, at, length);
                return;
            }
            RandomAccessFile file = Objects.requireNonNull(handles).reading;
            synchronized (file) {
                try {
                    file.seek((long) slot * chunkBytes() + offset);
                    file.readFully(target, at, length);
                } catch (IOException e) {
                    throw new UncheckedIOException(
                            "cannot read idempotency keys: directory=" + directory + ", " + e, e);
                }
            }
        }

        @Override
        public void erase(int length) {
            writer.execute(() -> zero(slot, length));
        }

        @Override
        public void free() {
            writer.execute(() -> {
                usedSlots.clear(slot);
                unerasedSlots.set(slot);
                if (bytes != null) { // its write had failed
                    failedChunks--;
                }
            });
        }
    }
}
