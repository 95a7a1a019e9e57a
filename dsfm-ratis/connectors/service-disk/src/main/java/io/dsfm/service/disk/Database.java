package io.dsfm.service.disk;

import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A RocksDB database. Only its checkpoints are ever reopened, so it has no write-ahead log. The store and each of its views hold a
 * reference; the last to release it deletes the files.
 *
 * <p>Threading: thread-safe while the caller holds a reference.
 */
final class Database {

    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    private static final long MIB = 1 << 20;
    private static final int WRITE_BUFFERS = 2;
    private static final long WRITE_BUFFER_MAX_BYTES = 64 * MIB;
    private static final int OPEN_FILES_MAX = 512;
    private static final int BLOOM_BITS_PER_KEY = 10;

    /** A file is compacted early if half of all its keys, or of this many consecutive ones, are tombstones. */
    private static final int TOMBSTONE_WINDOW = 32_768;

    private final AtomicInteger references = new AtomicInteger(1);
    private final Deque<AbstractNativeReference> natives = new ArrayDeque<>();
    private final ScratchDirectory directory;
    final WriteOptions writeOptions;
    final RocksDB rocks;
    private final CompactionMonitor monitor;

    /** The wall-clock time before which deleted rows are in none of the files. */
    private volatile long erasedMillis;

    private Database(ScratchDirectory directory, DiskSettings settings, long erasedMillis) throws RocksDBException {
        this.directory = directory;
        this.erasedMillis = erasedMillis;
        try {
            writeOptions = own(new WriteOptions()).setDisableWAL(true);
            rocks = own(RocksDB.open(
                    options(settings.cacheBytes(), settings.maxAgeSeconds() > 0),
                    directory.path().toString()));
        } catch (RocksDBException e) {
            closeNatives();
            throw e;
        }
        monitor = new CompactionMonitor(rocks, directory.path());
        monitor.start();
        if (settings.maxAgeSeconds() > 0) {
            Thread thread = new Thread(() -> compactEvery(settings.maxAgeSeconds() * 1_000 / 4), "dsfm-disk-erasure");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /**
     * Rewrites all files, to erase deleted rows even while nothing is written. The first pause continues that of the
     * checkpoint, or frequent restarts would postpone the erasure for ever.
     */
    private synchronized void compactEvery(long pauseMillis) {
        long elapsedMillis = Math.max(0, System.currentTimeMillis() - erasedMillis);
        for (long waitMillis = Math.max(1, pauseMillis - elapsedMillis);
                references.get() > 0;
                waitMillis = pauseMillis) {
            try (CompactRangeOptions all = new CompactRangeOptions()) {
                all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
                wait(waitMillis);
                if (references.get() > 0) {
                    long startMillis = System.currentTimeMillis();
                    rocks.put(writeOptions, new byte[0], new byte[0]); // in no table; its flush renews the manifest
                    rocks.compactRange(null, null, null, all);
                    erasedMillis = startMillis;
                }
            } catch (RocksDBException | InterruptedException e) {
                LOG.debug("compaction aborted", e); // the monitor reports failures
            }
        }
    }

    /**
     * Opens the database in a directory, or an empty one, with one reference. It owns the directory unless this throws.
     *
     * @param erasedMillis the {@link #erasedMillis()} of the files that are there, otherwise the current time
     */
    static Database open(ScratchDirectory directory, DiskSettings settings, long erasedMillis) throws IOException {
        warnIfInMemory(directory.path());
        try {
            return new Database(directory, settings, erasedMillis);
        } catch (RocksDBException e) {
            throw failure(directory, e.getMessage(), e);
        }
    }

    private Options options(long cacheBytes, boolean isErasing) {
        long writeBufferBytes = Math.min(cacheBytes / 2 / WRITE_BUFFERS, WRITE_BUFFER_MAX_BYTES);
        // Indexes and filters grow with the data, so they are cached in small partitions like any other block.
        BlockBasedTableConfig tables = new BlockBasedTableConfig()
                .setBlockCache(own(new LRUCache(cacheBytes - WRITE_BUFFERS * writeBufferBytes, -1, false, 0.5)))
                .setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY)))
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true);
        Properties fixedManifestSize = new Properties(); // the Java API has no setter for this
        fixedManifestSize.setProperty("max_manifest_space_amp_pct", "0");
        DBOptions base = own(isErasing ? DBOptions.getDBOptionsFromProps(fixedManifestSize) : new DBOptions());
        Options options = own(new Options(base, own(new ColumnFamilyOptions())))
                .setCreateIfMissing(true)
                .setTableFormatConfig(tables)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setWriteBufferSize(writeBufferBytes)
                .setMaxWriteBufferNumber(WRITE_BUFFERS)
                .setMaxOpenFiles(OPEN_FILES_MAX)
                .setAvoidFlushDuringShutdown(true)
                .setAvoidUnnecessaryBlockingIO(true)
                .setAllowFAllocate(false)
                // Spreads write-back, so that syncing a finished file does not delay the Raft log's fsync.
                .setBytesPerSync(MIB)
                .setMaxManifestFileSize(isErasing ? 1 : 16 * MIB) // it quotes keys of deleted files
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2);
        options.setTablePropertiesCollectorFactory(
                List.of(own(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        TOMBSTONE_WINDOW, TOMBSTONE_WINDOW / 2, 0.5))));
        return options;
    }

    private static void warnIfInMemory(Path path) {
        try {
            String type = Files.getFileStore(path).type();
            if (Set.of("tmpfs", "ramfs").contains(type)) {
                LOG.warn(
                        "the disk engine's files use memory, set 'directory' to a disk: directory={}, type={}",
                        path,
                        type);
            }
        } catch (IOException e) {
            LOG.debug("unknown file system type: directory={}", path, e);
        }
    }

    Path path() {
        return directory.path();
    }

    long erasedMillis() {
        return erasedMillis;
    }

    /** Throws if a flush or compaction has failed. Reads still work then. */
    void requireWritable() {
        String reason = monitor.failure();
        if (reason != null) {
            throw new IOError(failure(directory, reason, null));
        }
    }

    IOError failure(RocksDBException cause) {
        String reason = monitor.failure(); // a write that the monitor has aborted reports only a shutdown
        return new IOError(failure(directory, reason == null ? cause.getMessage() : reason, cause));
    }

    private static IOException failure(ScratchDirectory directory, String reason, @Nullable RocksDBException cause) {
        return new IOException("the disk engine failed: directory=" + directory.path() + ", " + reason, cause);
    }

    void retain() {
        references.incrementAndGet();
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            monitor.close();
            rocks.cancelAllBackgroundWork(false);
            synchronized (this) { // waits for the cancelled compaction
                notifyAll();
            }
            closeNatives();
            directory.close();
        }
    }

    private <T extends AbstractNativeReference> T own(T object) {
        natives.push(object);
        return object;
    }

    private void closeNatives() {
        while (!natives.isEmpty()) {
            natives.pop().close();
        }
    }
}
