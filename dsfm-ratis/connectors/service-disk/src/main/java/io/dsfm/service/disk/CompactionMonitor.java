package io.dsfm.service.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails a database once a flush or a compaction has failed. On a full disk, RocksDB would instead block its writers until
 * there is room again, and tell only its own log.
 *
 * <p>It polls, because RocksDB would call an event listener on a native thread, which does not see the application's
 * class loader.
 *
 * <p>Threading: thread-safe. The monitor has a thread of its own, because the writer may be blocked.
 */
final class CompactionMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(CompactionMonitor.class);
    private static final long POLL_MILLIS = 200;
    private static final Pattern LOGGED_ERROR = Pattern.compile("(IO error|Corruption): [^,\\n]*");

    private final RocksDB rocks;
    private final Path directory;
    private boolean isClosed;
    private volatile @Nullable String failure;

    CompactionMonitor(RocksDB rocks, Path directory) {
        this.rocks = rocks;
        this.directory = directory;
    }

    void start() {
        Thread thread = new Thread(this::run, "dsfm-disk-monitor");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns why the database takes no more writes, or null. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Once this returns, the monitor no longer uses the database. */
    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    private synchronized void run() {
        try {
            while (!isClosed && rocks.getLongProperty("rocksdb.background-errors") == 0) {
                wait(POLL_MILLIS);
            }
            if (!isClosed) {
                fail();
            }
        } catch (RocksDBException | InterruptedException e) {
            LOG.warn("the disk engine is no longer monitored: directory={}", directory, e);
        }
    }

    private void fail() {
        failure = "a flush or compaction failed: " + loggedError();
        LOG.warn("the disk engine failed, and takes no more writes: directory={}, {}", directory, failure);
        rocks.cancelAllBackgroundWork(false); // makes a blocked write fail
    }

    /** RocksDB's Java API has no getter for the error. Its log is missing the error if there was no room for that. */
    private String loggedError() {
        try {
            Matcher error = LOGGED_ERROR.matcher(Files.readString(directory.resolve("LOG"), ISO_8859_1));
            if (error.find()) {
                return error.group();
            }
        } catch (IOException e) {
            LOG.debug("cannot read RocksDB's log: directory={}", directory, e);
        }
        return "most likely the disk is full, freeBytes=" + directory.toFile().getUsableSpace();
    }
}
