package io.dsfm.ratis.support.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Wake;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps overwriting and fsyncing one block while the log is idle, so that the node always knows whether its disk works. The file is
 * deleted as soon as it is open, and never grows. It also checks the free space.
 *
 * <p>Threading: its own thread, which is never interrupted, because that would block the caller on a hung disk.
 */
final class DiskProbe {

    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final String FILE = "disk-probe";
    private static final int BLOCK_BYTES = 4_096;
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Also while the log is idle, because a load can begin at any moment. */
    private static final long SPACE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long STOP_MILLIS = 1_000;

    /** A probe stays pending until an attempt succeeds. */
    final DiskCalls calls = new DiskCalls();

    private final Path path;
    private final BooleanSupplier isSpaceShort;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private final Wake wake = new Wake();
    private final Thread thread = Daemons.named("disk-probe").newThread(this::run);

    private @Nullable FileChannel file;
    private volatile @Nullable IOException failure;
    private volatile boolean isStopped;
    private volatile boolean lacksSpace;

    /** Set before the thread starts. */
    private DiskCalls logWrites = new DiskCalls();

    DiskProbe(Path directory, BooleanSupplier isSpaceShort) {
        this.isSpaceShort = isSpaceShort;
        path = directory.resolve(FILE);
    }

    /** Creates the file first, so that nothing finds it in the directory of a running node. */
    void start(DiskCalls writes) {
        logWrites = writes;
        try {
            open();
        } catch (IOException e) {
            LOG.debug("cannot create the disk probe, will retry", e);
        }
        thread.start();
    }

    void stop() throws InterruptedException {
        isStopped = true;
        wake.signal();
        thread.join(STOP_MILLIS);
    }

    /** Returns why the last attempt failed, or null. */
    @Nullable
    IOException failure() {
        return failure;
    }

    boolean lacksSpace() {
        return lacksSpace;
    }

    private void run() {
        long seenWrites = -1;
        long dueNanos = System.nanoTime();
        while (!isStopped) {
            lacksSpace = isSpaceShort.getAsBoolean();
            long writes = logWrites.ended();
            boolean isNeeded =
                    writes == seenWrites || failure != null; // otherwise it would only delay the log's fsyncs
            if (isNeeded && System.nanoTime() - dueNanos >= 0) {
                tryProbe();
                dueNanos = System.nanoTime() + PROBE_NANOS;
            }
            seenWrites = writes;
            wake.await(SPACE_CHECK_NANOS);
        }
        close();
    }

    private void tryProbe() {
        if (failure == null) {
            calls.begin();
        }
        try {
            probe(open());
            failure = null;
            calls.end();
        } catch (IOException e) {
            failure = e;
            close(); // a new file may work
        }
    }

    private FileChannel open() throws IOException {
        if (file == null) {
            file = FileChannel.open(path, CREATE, WRITE);
            Files.deleteIfExists(path);
        }
        return file;
    }

    private void probe(FileChannel open) throws IOException {
        block.clear().putLong(0, System.nanoTime()); // some file systems skip a write that changes nothing
        while (block.hasRemaining()) {
            open.write(block, block.position());
        }
        open.force(false);
    }

    private void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the disk probe", e);
        }
        file = null;
    }
}
