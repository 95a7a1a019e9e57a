package io.dsfm.ratis.support.disk;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the cost of deleting large files to a background thread. The files are held open while the caller deletes them,
 * so deletion only unlinks them. The slow part, freeing blocks and cached pages, happens when the background thread
 * closes them, with pauses so that the Raft log can use the disk.
 *
 * <p>Threading: any thread, one at a time.
 *
 * <p>Failure: a file that cannot be opened is freed synchronously by its deletion. If the process exits, the operating
 * system frees the rest.
 */
public final class DeferredDeletion implements AutoCloseable {

    /** Freeing a smaller file takes about as long as an fsync. */
    static final int FILE_BYTES_MIN = 1 << 20;

    /** Process-wide limit, since each file uses a descriptor. */
    static final int FILES_MAX = 256;

    private static final long PAUSE_MILLIS = 200;
    /** The last file of a batch is closed after at most this long. */
    private static final long ALL_MILLIS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(DeferredDeletion.class);
    private static final Semaphore DESCRIPTORS = new Semaphore(FILES_MAX);
    private static final ScheduledExecutorService FREEING = freeing();

    private final List<FileChannel> channels = new ArrayList<>();

    private @Nullable StepwiseTruncation truncation;

    private DeferredDeletion() {}

    /** Like {@link #of}, for a file of any size, which is freed {@linkplain StepwiseTruncation in steps}. */
    public static DeferredDeletion ofSnapshot(Path file) {
        DeferredDeletion held = new DeferredDeletion();
        try {
            held.truncation = StepwiseTruncation.of(file);
        } catch (IOException e) {
            LOG.debug("cannot open file for truncation: file={}, {}", file, e.toString());
        }
        if (held.truncation == null) {
            held.hold(file);
        }
        return held;
    }

    /** Opens the files that are large enough to benefit. Delete them before calling {@link #close}. */
    public static DeferredDeletion of(List<Path> files) {
        DeferredDeletion held = new DeferredDeletion();
        files.forEach(held::hold);
        return held;
    }

    private void hold(Path file) {
        if (!DESCRIPTORS.tryAcquire()) {
            return;
        }
        try {
            if (Files.size(file) >= FILE_BYTES_MIN) {
                channels.add(FileChannel.open(file, StandardOpenOption.READ));
                return;
            }
        } catch (IOException e) {
            LOG.debug("cannot open file for deferred deletion: file={}, {}", file, e.toString());
        }
        DESCRIPTORS.release();
    }

    /** Schedules the files to be closed one at a time, and returns immediately. */
    @Override
    public void close() {
        for (int i = 0; i < channels.size(); i++) {
            FileChannel channel = channels.get(i);
            long pauseMillis = Math.min(PAUSE_MILLIS, ALL_MILLIS / channels.size());
            FREEING.schedule(() -> free(channel), (i + 1) * pauseMillis, TimeUnit.MILLISECONDS);
        }
        channels.clear();
        StepwiseTruncation pending = truncation;
        truncation = null;
        if (pending != null) {
            FREEING.schedule(() -> free(pending), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static void free(StepwiseTruncation truncation) {
        try (FileChannel channel = truncation.channel()) {
            truncation.run();
        } catch (IOException e) {
            LOG.debug("cannot truncate deleted file, freeing it in one step: {}", e.toString());
        }
    }

    private static void free(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.warn("cannot close deleted file: {}", e.toString());
        } finally {
            DESCRIPTORS.release();
        }
    }

    /** The executor's thread exits when idle. */
    private static ScheduledExecutorService freeing() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, Daemons.shared("free-files"));
        executor.setKeepAliveTime(1, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
