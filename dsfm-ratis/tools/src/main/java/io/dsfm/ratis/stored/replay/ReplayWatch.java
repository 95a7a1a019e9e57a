package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives up a replay whose state machine hangs. Only the time in the state machine counts, so slow storage is never taken for a hang.
 *
 * <p>Threading: the replay runs on its own thread, and finds its watch with {@link #current}. If an abandoned call ever returns,
 * that thread ends with a {@link CancellationException} before it does anything else.
 */
public final class ReplayWatch {

    private static final ReplayWatch NONE = new ReplayWatch();
    private static final ThreadLocal<ReplayWatch> CURRENT = ThreadLocal.withInitial(() -> NONE);
    private static final long ABANDONED = -1;
    private static final long CHECK_MILLIS = 20;

    /** Rises with every step, and is odd while the state machine runs. */
    private final AtomicLong steps = new AtomicLong();

    private ReplayWatch() {}

    /**
     * Runs a replay, and waits for it.
     *
     * @throws ExecutionException with the replay's own exception
     * @throws TimeoutException if the state machine has made no progress for {@code timeout}
     */
    public static <T> T run(Duration timeout, Callable<T> replay)
            throws ExecutionException, TimeoutException, InterruptedIOException {
        ReplayWatch watch = new ReplayWatch();
        FutureTask<T> task = new FutureTask<>(() -> {
            CURRENT.set(watch);
            return replay.call();
        });
        Daemons.start("watched-replay", task);
        Headway headway = new Headway();
        while (true) {
            try {
                return task.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                long step = watch.steps.get();
                boolean isHung = headway.idleNanos(step, System.nanoTime()) > timeout.toNanos() && step % 2 == 1;
                if (isHung && watch.steps.compareAndSet(step, ABANDONED)) {
                    task.cancel(true);
                    throw e;
                }
            } catch (InterruptedException e) {
                watch.steps.set(ABANDONED);
                task.cancel(true);
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the replay was interrupted");
            }
        }
    }

    /** Returns this thread's watch, or one that does nothing. */
    public static ReplayWatch current() {
        return CURRENT.get();
    }

    /** The state machine runs from now on, or has made progress. */
    public void enter() {
        step(1);
    }

    public void leave() {
        step(0);
    }

    private void step(int parity) {
        if (this != NONE) {
            long step = steps.get();
            if (step == ABANDONED || !steps.compareAndSet(step, (step | 1) + 1 + parity)) {
                throw new CancellationException("the replay was abandoned");
            }
        }
    }

    /** Returns a snapshot for the state machine to read. Each read is progress, and its time does not count. */
    public InputStream excluding(InputStream snapshot) {
        return this == NONE
                ? snapshot
                : new FilterInputStream(snapshot) {
                    private final byte[] one = new byte[1];
                    private boolean isAtEnd;

                    @Override
                    public int read() throws IOException {
                        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        if (length == 0 || isAtEnd) {
                            return length == 0 ? 0 : -1;
                        }
                        leave();
                        int count = in.read(bytes, offset, length);
                        enter();
                        isAtEnd = count < 0;
                        return count;
                    }
                };
    }
}
