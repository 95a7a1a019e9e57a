package io.dsfm.ratis.support.thread;

import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link DutyCycle} with a background thread for timed work and for work that callers hand off.
 *
 * <p>Threading: any thread may call {@link #run} and {@link #signal}; one thread starts and stops it.
 *
 * <p>Failure: if the work throws, {@code onFailure} is called and the work never runs again.
 */
public final class DutyThread {

    private static final Logger LOG = LoggerFactory.getLogger(DutyThread.class);

    private final BooleanSupplier work;
    private final Runnable atWake;
    private final LongSupplier pauseNanos;
    private final Consumer<Throwable> onFailure;
    private final Wake wake = new Wake();
    private final DutyCycle cycle = new DutyCycle(this::doWork, wake::signal);
    private final Thread thread;
    private volatile boolean isStopped;

    /**
     * Creates the thread without starting it.
     *
     * @param work does one step and returns whether there was anything to do
     * @param atWake runs on each wake-up and must call {@link #run}
     * @param pauseNanos how long to sleep afterwards unless signalled; 0 or less to continue immediately
     */
    public DutyThread(
            String name,
            BooleanSupplier work,
            Runnable atWake,
            LongSupplier pauseNanos,
            Consumer<Throwable> onFailure) {
        this.work = work;
        this.atWake = atWake;
        this.pauseNanos = pauseNanos;
        this.onFailure = onFailure;
        this.thread = new Thread(this::loop, NodeThreads.name(name));
    }

    public void start() {
        thread.start();
    }

    /** Runs the work inline, unless another thread already is. */
    public void run() {
        cycle.run();
    }

    /** Wakes the background thread. */
    public void signal() {
        wake.signal();
    }

    /** Whether the work has stopped. One last step may still be in progress. */
    public boolean isStopped() {
        return isStopped;
    }

    /**
     * Stops the work and the thread. A thread that does not exit in time is abandoned, and its stack trace is logged.
     *
     * @param threadMillis how long to wait for the thread; 0 for no limit
     * @param stepNanos how long to then wait for a step that another thread is running
     */
    public void stop(long threadMillis, long stepNanos) throws InterruptedException {
        isStopped = true;
        wake.signal();
        thread.join(threadMillis);
        if (thread.isAlive()) {
            LOG.warn(
                    "abandoning a thread that did not stop: thread={}, waitedMillis={}, at:\n    {}",
                    thread.getName(),
                    threadMillis,
                    Arrays.stream(thread.getStackTrace())
                            .map(StackTraceElement::toString)
                            .collect(Collectors.joining("\n    ")));
        }
        cycle.end(stepNanos);
    }

    private void loop() {
        try {
            while (!isStopped) {
                atWake.run();
                long nanos = pauseNanos.getAsLong();
                if (nanos > 0) {
                    wake.await(nanos);
                }
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    private boolean doWork() {
        try {
            return !isStopped && work.getAsBoolean();
        } catch (RuntimeException | Error e) {
            fail(e);
            return false;
        }
    }

    private void fail(Throwable failure) {
        isStopped = true;
        onFailure.accept(failure);
    }
}
