package io.dsfm.service.disk;

import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;
import org.slf4j.LoggerFactory;

/** Rewrites all files on a thread of its own, to erase deleted rows. RocksDB's option for that needs steady writes. */
final class PeriodicCompaction {

    private final RocksDB rocks;
    private final WriteOptions writeOptions;
    private volatile boolean isClosed;

    PeriodicCompaction(RocksDB rocks, WriteOptions writeOptions) {
        this.rocks = rocks;
        this.writeOptions = writeOptions;
    }

    void start(long pauseMillis) {
        Thread thread = new Thread(() -> run(pauseMillis), "dsfm-disk-erasure");
        thread.setDaemon(true);
        thread.start();
    }

    private synchronized void run(long pauseMillis) {
        while (!isClosed) {
            try (CompactRangeOptions all = new CompactRangeOptions()) {
                all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
                wait(pauseMillis);
                if (!isClosed) {
                    rocks.put(writeOptions, new byte[0], new byte[0]); // in no table; its flush renews the manifest
                    rocks.compactRange(null, null, null, all);
                }
            } catch (RocksDBException | InterruptedException e) {
                LoggerFactory.getLogger(getClass()).debug("compaction aborted", e); // the monitor reports failures
            }
        }
    }

    /** Once this returns, the thread no longer uses the database. */
    void close() {
        isClosed = true;
        rocks.cancelAllBackgroundWork(false);
        synchronized (this) {
            notifyAll();
        }
    }
}
