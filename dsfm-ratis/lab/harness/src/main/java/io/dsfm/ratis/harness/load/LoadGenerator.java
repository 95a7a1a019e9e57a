package io.dsfm.ratis.harness.load;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Applies a closed-loop or open-loop load for a fixed time, and measures latency and throughput.
 *
 * <p>Threading: the calling thread sends, except in {@link #pingPong}; requests complete on any thread.
 *
 * @param timeout how long to wait for room in the window, and for the last results of a run
 * @param maxFailures a run stops after this many failed requests
 */
public record LoadGenerator(Sender sender, Duration timeout, long maxFailures, LoadClock clock) {

    /** An open loop stops once it is this far behind its schedule. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Some clients fail immediately while there is no leader; without a pause, a closed loop would spin. */
    private static final long FAILURE_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int SIGNIFICANT_DIGITS = 3;

    /** Applies any load. {@code maxInFlight} limits an open loop, and a closed loop of one request is a {@link #pingPong}. */
    public Measurement apply(Load load, int maxInFlight, Duration time) throws InterruptedException {
        if (load instanceof Load.Closed closed) {
            return closed.window() == 1 ? pingPong(time) : closedLoop(closed.window(), time);
        }
        return openLoop(((Load.Open) load).perSecond(), maxInFlight, time);
    }

    /** Keeps {@code window} requests in flight. */
    public Measurement closedLoop(int window, Duration time) throws InterruptedException {
        Run run = new Run(0, window, time);
        long failures = 0;
        while (run.hasTimeLeft() && run.mayContinue()) {
            long startNanos = run.throttle.acquire(timeout);
            if (startNanos == Throttle.TIMED_OUT) {
                break;
            }
            run.send(startNanos, () -> {});
            if (run.failed.sum() > failures) {
                failures = run.failed.sum();
                clock.awaitNanos(clock.nanoTime() + FAILURE_BACKOFF_NANOS);
            }
        }
        return run.finish(run.sent.get());
    }

    /**
     * Keeps one request in flight. The thread that delivers a result sends the next request, as an event loop would, so
     * the figures include no wake-up of the generator's thread.
     */
    public Measurement pingPong(Duration time) throws InterruptedException {
        Run run = new Run(0, 1, time);
        Chain chain = new Chain(run);
        chain.sendNext();
        chain.finished.await(time.plus(timeout).toNanos(), TimeUnit.NANOSECONDS);
        return run.finish(run.sent.get());
    }

    /** Sends at a fixed rate, and counts latency from each request's due time. Waits while the window is full. */
    public Measurement openLoop(int perSecond, int window, Duration time) throws InterruptedException {
        return openLoop(new Run(perSecond, window, time), perSecond, timeout, false);
    }

    /**
     * Like {@link #openLoop(int, int, Duration)}, but stops once a second's worth of requests is in flight. The
     * measurement then covers only the time until it stopped.
     */
    public Measurement openLoopUntilSaturated(int perSecond, Duration time) throws InterruptedException {
        return openLoop(new Run(perSecond, perSecond + 1, time), perSecond, Duration.ZERO, true);
    }

    private Measurement openLoop(Run run, int perSecond, Duration roomTimeout, boolean truncates)
            throws InterruptedException {
        long due = perSecond * (run.endNanos - run.startNanos) / TimeUnit.SECONDS.toNanos(1);
        while (run.sent.get() < due && run.mayContinue()) {
            long dueNanos = run.throttle.acquire(roomTimeout);
            if (dueNanos == Throttle.TIMED_OUT) {
                break;
            }
            if (clock.nanoTime() - dueNanos > MAX_LAG_NANOS) {
                run.throttle.release();
                break;
            }
            run.send(dueNanos, () -> {});
        }
        if (truncates && run.sent.get() < due) {
            run.endNanos = clock.nanoTime();
        }
        return run.finish(due);
    }

    /** Sends each request from the completion of the previous one. */
    private final class Chain {
        private final Run run;
        private final CountDownLatch finished = new CountDownLatch(1);
        /** Turns recursion into a loop when a request completes before {@link Sender#send} returns. */
        private final AtomicInteger pending = new AtomicInteger();

        Chain(Run run) {
            this.run = run;
        }

        void sendNext() {
            if (pending.getAndIncrement() > 0) {
                return;
            }
            do {
                if (run.hasTimeLeft() && run.mayContinue() && run.throttle.tryAcquire()) {
                    run.send(clock.nanoTime(), this::sendNext);
                } else {
                    finished.countDown();
                }
            } while (pending.decrementAndGet() > 0);
        }
    }

    private final class Run {
        private final Histogram latencies = new ConcurrentHistogram(SIGNIFICANT_DIGITS);
        private final AtomicLong sent = new AtomicLong();
        private final LongAdder inTime = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private final long startNanos = clock.nanoTime();
        private final Throttle throttle;
        private volatile long endNanos;

        Run(int perSecond, int window, Duration time) {
            this.throttle = new Throttle(Pace.fixed(perSecond, startNanos), window, clock);
            this.endNanos = startNanos + time.toNanos();
        }

        boolean hasTimeLeft() {
            return clock.nanoTime() - endNanos < 0;
        }

        boolean mayContinue() {
            return failed.sum() < maxFailures;
        }

        void send(long fromNanos, Runnable afterwards) {
            sent.incrementAndGet();
            sender.send().whenComplete((result, failure) -> {
                long nowNanos = clock.nanoTime();
                if (failure != null) {
                    failed.increment();
                } else {
                    latencies.recordValue(Math.max(0, nowNanos - fromNanos));
                    if (nowNanos - endNanos <= 0) {
                        inTime.increment();
                    }
                }
                throttle.release();
                afterwards.run();
            });
        }

        Measurement finish(long due) throws InterruptedException {
            // The extra second lets a client with the same timeout fail its requests first.
            throttle.drain(timeout.plusSeconds(1));
            int unanswered = throttle.inFlight();
            double seconds = (endNanos - startNanos) / 1e9;
            return new Measurement(latencies.copy(), seconds, due, sent.get(), inTime.sum(), failed.sum(), unanswered);
        }
    }
}
