package io.dsfm.ratis.support.disk;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a disk has stalled or fails: a watched call, or the {@link DiskProbe}, has not succeeded within the limit.
 * The verdicts {@link #fault} and {@link #isSlow} outlast their cause, so that a disk on which every call is slow does not
 * count as healthy between two calls.
 *
 * <p>Threading: its own thread, which never uses the disk. It counts checks instead of time, so that a process that is
 * paused or short of CPU time does not blame its disk. Any thread may read the verdicts.
 */
public final class DiskWatch {

    /** A disk whose fsyncs usually take this long is reported, and may cost its node the leadership. */
    public static final long SLOW_SYNC_MILLIS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final long CHECK_MILLIS = 100;

    /** Messages get a thread of their own, because the log file may be on the same disk. */
    private static final String LOGGER = "disk-report";

    /** Why the disk does not work. */
    public record Fault(boolean hasFailed, String text) {}

    private final Path directory;
    private final DiskProbe probe;
    private final long limitChecks;
    private final long holdChecks;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("disk-watch"));

    private final ExecutorService reader = Executors.newSingleThreadExecutor(Daemons.named("disk-reader"));
    private final DiskCalls reads = new DiskCalls();

    private long faultChecksLeft;
    private long slowChecksLeft;

    private volatile @Nullable Fault fault;
    private volatile boolean isBlocked;
    private volatile boolean isSlow;
    private volatile long syncMillis;
    private volatile boolean hasSlowSyncs;

    /** {@code isSpaceShort} may wait for the disk. */
    public DiskWatch(Path directory, Duration limit, BooleanSupplier isSpaceShort) {
        this.directory = directory;
        this.probe = new DiskProbe(directory, isSpaceShort);
        this.limitChecks = limit.toMillis() / CHECK_MILLIS;
        this.holdChecks = limitChecks * 3 / 2;
    }

    /**
     * Starts watching.
     *
     * @param watched the log's writes, and then any other calls
     * @param afterCheck must neither block nor throw
     */
    public void start(List<DiskCalls> watched, Runnable afterCheck) {
        probe.start(watched.get(0));
        SyncTimes times = new SyncTimes(List.of(watched.get(0), probe.calls));
        Runnable check = () -> {
            check(watched);
            onSyncMillis(times.sampleMillis());
            afterCheck.run();
        };
        var unused = timer.scheduleWithFixedDelay(check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    public void stop() throws InterruptedException {
        timer.shutdown();
        reader.shutdown();
        probe.stop();
    }

    /**
     * Reads a figure for the status or the metrics, which must be served even if the disk hangs.
     *
     * @return null if the reading fails, or the disk {@link #isBlocked}
     */
    public <T> @Nullable T tryRead(Callable<@Nullable T> reading) {
        if (isBlocked) {
            return null;
        }
        try {
            return await(reader.submit(() -> watch(reading)));
        } catch (ExecutionException | RejectedExecutionException e) {
            return null; // the file is damaged or was just deleted, or the node is stopping
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private <T> @Nullable T watch(Callable<@Nullable T> reading) throws Exception {
        reads.begin();
        try {
            return reading.call();
        } finally {
            reads.end();
        }
    }

    private <T> @Nullable T await(Future<@Nullable T> value) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return value.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (isBlocked || timer.isShutdown()) {
                    return null;
                }
            }
        }
    }

    /** Whether a call has exceeded the limit, and has still not succeeded. */
    public boolean isBlocked() {
        return isBlocked;
    }

    /** Returns the fault while the disk {@link #isBlocked}, and until it has worked for a while; otherwise null. */
    public @Nullable Fault fault() {
        return fault;
    }

    /** Whether a recent call has taken half the limit. If two disks stall together, each is slow before the other is blocked. */
    public boolean isSlow() {
        return isSlow;
    }

    /** Whether the node has too little free space to take more inputs. */
    public boolean lacksSpace() {
        return probe.lacksSpace();
    }

    /** The usual time of a write with its fsync. */
    public long syncMillis() {
        return syncMillis;
    }

    /** Says so if the disk works, but is slow or nearly full. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (hasSlowSyncs) {
            warnings.add(describeSlow());
        }
        if (lacksSpace()) {
            warnings.add("the disk is nearly full: directory=" + directory);
        }
        return warnings;
    }

    private String describeSlow() {
        return "the disk is slow: directory=" + directory + ", fsyncMillis=" + syncMillis;
    }

    private void onSyncMillis(long millis) {
        boolean wasSlow = hasSlowSyncs;
        syncMillis = millis;
        hasSlowSyncs = millis >= (wasSlow ? SLOW_SYNC_MILLIS / 2 : SLOW_SYNC_MILLIS);
        if (hasSlowSyncs && !wasSlow) {
            String text = describeSlow();
            Daemons.start(LOGGER, () -> LOG.warn(text));
        } else if (wasSlow && !hasSlowSyncs) {
            Daemons.start(LOGGER, () -> LOG.info("the disk is no longer slow: directory={}", directory));
        }
    }

    private void check(List<DiskCalls> watched) {
        int waitedChecks = Math.max(probe.calls.check(), reads.check());
        for (DiskCalls calls : watched) {
            waitedChecks = Math.max(waitedChecks, calls.check());
        }
        slowChecksLeft = waitedChecks >= limitChecks / 2 ? holdChecks : Math.max(0, slowChecksLeft - 1);
        faultChecksLeft = waitedChecks >= limitChecks ? holdChecks : Math.max(0, faultChecksLeft - 1);

        isSlow = slowChecksLeft > 0;
        if (waitedChecks >= limitChecks) {
            report(describe(probe.failure()));
        } else if (faultChecksLeft == 0 && fault != null) {
            fault = null;
            Daemons.start(LOGGER, () -> LOG.info("the disk works again: directory={}", directory));
        }
        isBlocked = waitedChecks >= limitChecks;
    }

    private Fault describe(@Nullable IOException failure) {
        if (failure != null) {
            return new Fault(true, "the disk fails: directory=" + directory + ", " + DiskFault.describe(failure));
        }
        return new Fault(
                false, "the disk is stalled: directory=" + directory + ", limitMillis=" + limitChecks * CHECK_MILLIS);
    }

    private void report(Fault found) {
        if (!found.equals(fault)) {
            fault = found;
            Daemons.start(LOGGER, () -> LOG.warn("{}", found.text()));
        }
    }
}
