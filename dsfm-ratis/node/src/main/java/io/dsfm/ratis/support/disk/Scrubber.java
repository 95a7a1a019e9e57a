package io.dsfm.ratis.support.disk;

import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Rereads a node's files slowly, so that damage is repaired while the other copies are still intact. It only sets the pace. Each kind of
 * file has an owner, which knows what is being written or deleted, and how to repair it.
 *
 * <p>Threading: a thread of its own. It is never interrupted, since that would close the channels that it shares with the owners.
 */
public final class Scrubber {

    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    private static final long BYTES_PER_SECOND = 8 << 20;
    /** Reading takes at most a tenth of a pass, and passes take at most a tenth of the time. */
    private static final int REST_FACTOR = 9;

    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(20);
    private static final long PAUSE_NANOS_MAX = TimeUnit.DAYS.toNanos(1);
    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final long STOP_MILLIS = 2_000;

    private final List<Owner> owners;
    private final Thread thread = Daemons.named("scrubber").newThread(this::run);
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final AtomicLong passes = new AtomicLong();

    private volatile boolean isStopped;
    private volatile boolean isHurried;
    private volatile boolean isPassWanted;
    private volatile long completedMillis = System.currentTimeMillis();
    private volatile int damagedFiles;
    private long restedNanos;

    /** The owner of one kind of file. */
    public interface Owner {
        /**
         * Rereads the files, and starts the repair of the damaged ones.
         *
         * @param onRead takes the bytes that were just read, and blocks to keep the pace. It throws once the node is stopping
         * @return the number of damaged files, as far as the owner knows it
         */
        int scrub(LongConsumer onRead) throws IOException;
    }

    public Scrubber(List<Owner> owners) {
        this.owners = List.copyOf(owners);
    }

    public void start() {
        thread.start();
    }

    public void stop() throws InterruptedException {
        isStopped = true;
        LockSupport.unpark(thread);
        thread.join(STOP_MILLIS);
    }

    /** Shortens the current pause to the minimum, because something suggests damage. */
    public void hurry() {
        isHurried = true;
        LockSupport.unpark(thread);
    }

    /** Starts another pass without a pause. For tests. */
    public void scrubNow() {
        isPassWanted = true;
        LockSupport.unpark(thread);
    }

    /** The number of passes that have read all files. */
    public long passes() {
        return passes.get();
    }

    /** When the last of those passes ended, or else when the node started. */
    public long completedMillis() {
        return completedMillis;
    }

    /** The damaged files that the last pass found. */
    public int damagedFiles() {
        return damagedFiles;
    }

    private void run() {
        sleep(FIRST_PAUSE_NANOS, () -> isPassWanted);
        while (!isStopped) {
            isPassWanted = false;
            isHurried = false;
            long startNanos = System.nanoTime();
            pass();
            long pauseNanos = Math.min(PAUSE_NANOS_MAX, REST_FACTOR * (System.nanoTime() - startNanos));
            sleep(PAUSE_NANOS_MIN, () -> isPassWanted);
            sleep(pauseNanos - PAUSE_NANOS_MIN, () -> isPassWanted || isHurried);
        }
    }

    private void pass() {
        int found = 0;
        boolean isComplete = true;
        for (Owner owner : owners) {
            if (isStopped) {
                return;
            }
            restedNanos = System.nanoTime();
            try {
                found += owner.scrub(this::rest);
            } catch (IOException | RuntimeException e) {
                isComplete = false;
                if (!isStopped) {
                    warning.log(LOG, Level.WARN, "", "cannot reread some stored files, will retry: " + e);
                }
            }
        }
        damagedFiles = found;
        if (isComplete) {
            completedMillis = System.currentTimeMillis();
            passes.incrementAndGet();
        }
    }

    private void rest(long bytes) {
        long busyNanos = System.nanoTime() - restedNanos;
        long rateNanos = TimeUnit.SECONDS.toNanos(bytes) / BYTES_PER_SECOND;
        sleep(Math.max(rateNanos, Math.min(REST_NANOS_MAX, REST_FACTOR * busyNanos)), () -> false);
        if (isStopped) {
            throw new CancellationException("the node is shutting down");
        }
        restedNanos = System.nanoTime();
    }

    private void sleep(long nanos, BooleanSupplier isOver) {
        long endNanos = System.nanoTime() + nanos;
        for (long left = nanos; left > 0 && !isStopped && !isOver.getAsBoolean(); left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
    }
}
