package io.dsfm.ratis.support.disk;

import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.key.KeyStorageException;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a replica's idempotency keys in a file, and reuses the slots of freed chunks. The file is created for the first
 * chunk. A tool's file is unlinked immediately, so a crash leaves nothing behind. A node's file has a name until it is
 * closed, so that a local snapshot can {@linkplain #share share} it through a hard link.
 *
 * <p>Threading: a background thread owns the slots and writes. {@link #store} blocks only if that thread is far behind.
 *
 * <p>Failure: a chunk that cannot be written stays on the heap, so a full disk never changes a result. Before such
 * chunks exhaust the heap, {@link #store} throws {@link KeyStorageException}.
 */
public final class KeyFile implements KeyStorage {

    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
    private static final int UNWRITTEN_CHUNKS_MAX = 64;
    private static final int FAILED_CHUNKS_MAX = 128;
    /** Without these fsyncs, the kernel would write the file in bursts that delay the log's fsync. */
    private static final int CHUNKS_PER_FSYNC = 16;

    private static final int LOCK_MILLIS_MAX = 500;

    private static final String PREFIX = "dsfm-keys-";

    /** Not a channel, which an interrupt of one reader would close for all. */
    private record Handles(Path name, RandomAccessFile writing, RandomAccessFile reading) {}

    private final Path directory;
    private final boolean isNamed;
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
        this(directory, false, writerThread());
    }

    KeyFile(Path directory, boolean isNamed, Executor writer) {
        this.directory = directory;
        this.isNamed = isNamed;
        this.writer = writer;
    }

    /** Returns a file that can be shared. After a crash, {@link #deleteAll} must clean the directory. */
    public static KeyFile named(Path directory) {
        return new KeyFile(directory, true, writerThread());
    }

    public static void deleteAll(Path directory) throws IOException {
        for (Path file : FileTree.list(directory, PREFIX + "*")) {
            Files.deleteIfExists(file);
        }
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
            throw new KeyStorageException(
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
    public void unlink() {
        writer.execute(() -> {
            Handles open = handles;
            if (open != null) {
                unlink(open.name);
            }
        });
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
            CloseHelper.quietCloseAll(open.reading, open.writing); // what is still needed was fsynced
            unlink(open.name);
        }
    }

    private Handles open() throws IOException {
        return handles == null ? open(Files.createTempFile(directory, PREFIX, ".tmp")) : handles;
    }

    private Handles open(Path name) throws IOException {
        try {
            File file = name.toFile();
            Handles opened = new Handles(name, new RandomAccessFile(file, "rw"), new RandomAccessFile(file, "r"));
            handles = opened;
            if (isNamed && !awaitLock(opened.writing)) {
                throw new IOException("another instance still writes to the file of idempotency keys");
            }
            return opened;
        } finally {
            if (!isNamed || handles == null) {
                unlink(name);
            }
        }
    }

    /** After a rollback, the replaced replica closes the file in the background. */
    private static boolean awaitLock(RandomAccessFile file) throws IOException {
        for (int left = LOCK_MILLIS_MAX; !tryLock(file); left--) {
            if (left == 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return true;
    }

    /** Two replicas that adopted the same file would overwrite each other's slots. */
    private static boolean tryLock(RandomAccessFile file) throws IOException {
        try {
            return file.getChannel().tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    private static void unlink(Path name) {
        File file = name.toFile();
        if (!file.delete() && file.exists()) {
            file.deleteOnExit(); // Windows cannot unlink an open file
        }
    }

    /**
     * Makes chunks durable, gives the file another name, and writes the slot and the checksum of each chunk. Any thread
     * may call this. The chunks must not be freed or erased while that name is in use.
     */
    public void share(List<Chunk> chunks, Path link, DataOutput out) throws IOException {
        out.writeInt(chunks.size());
        if (chunks.isEmpty()) {
            return;
        }
        CompletableFuture.runAsync(() -> {}, writer).join(); // waits for the pending writes
        for (Chunk chunk : chunks) {
            FileChunk stored = (FileChunk) chunk;
            if (stored.bytes != null) {
                throw new IOException("some idempotency keys could not be written: directory=" + directory);
            }
            out.writeInt(stored.slot);
            out.writeInt(stored.checksum);
        }
        Handles open = Objects.requireNonNull(handles);
        Files.createLink(link, open.name);
        open.writing.getFD().sync();
    }

    /** Continues in a file that {@link #share} has linked, and returns its verified chunks. Call it before any other method. */
    public List<Chunk> adopt(Path link, DataInput in) throws IOException {
        List<Chunk> chunks = new ArrayList<>();
        int count = in.readInt();
        if (count == 0) {
            return chunks;
        }
        isUsed = true;
        Handles open = open(Files.createLink(directory.resolve(PREFIX + UUID.randomUUID() + ".tmp"), link));
        byte[] content = new byte[chunkBytes()];
        while (chunks.size() < count) {
            FileChunk chunk = new FileChunk(in.readInt(), in.readInt());
            chunk.read(0, content, 0, content.length);
            if (checksumOf(content) != chunk.checksum) {
                throw new IOException("idempotency keys are damaged: file=" + link + ", slot=" + chunk.slot);
            }
            usedSlots.set(chunk.slot);
            chunks.add(chunk);
        }
        // The other slots hold keys that were evicted before the snapshot, or stored after it.
        open.writing.setLength((long) usedSlots.length() * chunkBytes());
        unerasedSlots.set(0, usedSlots.length());
        unerasedSlots.andNot(usedSlots);
        return chunks;
    }

    private static int checksumOf(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return (int) checksum.getValue();
    }

    private final class FileChunk implements Chunk {
        /** Null once the chunk is in its slot. */
        private volatile byte @Nullable [] bytes;

        private int slot;
        private int checksum;

        FileChunk(byte[] bytes) {
            this.bytes = bytes;
        }

        FileChunk(int slot, int checksum) {
            this.slot = slot;
            this.checksum = checksum;
        }

        void write() {
            byte[] content = Objects.requireNonNull(bytes);
            checksum = checksumOf(content);
            slot = usedSlots.nextClearBit(0);
            usedSlots.set(slot);
            unerasedSlots.clear(slot);
            try {
                writeSlot(slot, content);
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
                    throw new KeyStorageException("cannot read idempotency keys: directory=" + directory + ", " + e, e);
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
