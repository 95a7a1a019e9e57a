package io.dsfm.ratis.harness.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests at a fixed rate in the background, and times failovers under that load.
 *
 * <p>Threading: a dedicated thread sends until {@link #close}; one other thread calls the methods.
 */
public final class FailoverLoad implements AutoCloseable {

    /** Kills the leader's process, and returns once it has exited. */
    @FunctionalInterface
    public interface Kill<E extends Exception> {
        void run() throws E, InterruptedException;
    }

    /** Told about each request that has been answered or has failed, on any thread. */
    @FunctionalInterface
    public interface Listener {
        void onDone(long dueNanos, long nowNanos, boolean isAnswered);
    }

    private final Sender sender;
    private final Listener listener;
    private final Pace pace;
    private final int maxInFlight;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Thread thread = new Thread(this::run, "failover-load");
    private volatile boolean isClosed;

    /** Set during a failover. Completes with the time of the first result of a request sent while it was set. */
    private volatile @Nullable CompletableFuture<Long> firstResultNanos;

    private FailoverLoad(Sender sender, int perSecond, int maxInFlight, Listener listener) {
        this.sender = sender;
        this.listener = listener;
        this.pace = Pace.fixed(perSecond, System.nanoTime());
        this.maxInFlight = maxInFlight;
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Starts sending.
     *
     * @param maxInFlight requests are skipped while this many are in flight, except during a failover
     */
    public static FailoverLoad start(Sender sender, int perSecond, int maxInFlight) {
        return new FailoverLoad(sender, perSecond, maxInFlight, (dueNanos, nowNanos, isAnswered) -> {});
    }

    /** Starts sending, and skips no request however many are in flight. */
    public static FailoverLoad start(Sender sender, int perSecond, Listener listener) {
        return new FailoverLoad(sender, perSecond, Integer.MAX_VALUE, listener);
    }

    private void run() {
        try {
            while (!isClosed) {
                long dueNanos = pace.next(System.nanoTime());
                LoadClock.SYSTEM.awaitNanos(dueNanos);
                CompletableFuture<Long> firstResult = firstResultNanos;
                if (firstResult != null || inFlight.get() < maxInFlight) {
                    send(dueNanos, firstResult);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(long dueNanos, @Nullable CompletableFuture<Long> firstResult) {
        inFlight.incrementAndGet();
        sender.send().whenComplete((result, failure) -> {
            inFlight.decrementAndGet();
            listener.onDone(dueNanos, System.nanoTime(), failure == null);
            if (failure == null && firstResult != null) {
                firstResult.complete(System.nanoTime());
            }
        });
    }

    /**
     * Returns the time from just before the kill to the first result of a request sent after the process exited. Earlier
     * requests do not count, because the dying leader may still have answered them.
     *
     * @throws TimeoutException if no such result arrives within the timeout
     */
    public <E extends Exception> Duration timeFailover(Kill<E> kill, Duration timeout)
            throws E, InterruptedException, TimeoutException {
        CompletableFuture<Long> firstResult = new CompletableFuture<>();
        long killNanos = System.nanoTime();
        kill.run();
        firstResultNanos = firstResult;
        try {
            return Duration.ofNanos(firstResult.get(timeout.toNanos(), TimeUnit.NANOSECONDS) - killNanos);
        } catch (ExecutionException e) {
            throw new AssertionError("the future never fails", e);
        } finally {
            firstResultNanos = null;
        }
    }

    /** Stops sending. Requests may still be in flight afterwards. */
    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
