package io.dsfm.ratis.node.instance;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a query that exceeds its deadline on the instance's thread. A service's query is aborted, which costs nothing else. Any other query, and one
 * that does not react, is abandoned, and the instance is rebuilt.
 *
 * <p>Threading: the thread of the {@link StallWatch}. Any thread may call {@link #onFatal}.
 */
public final class QueryWatch {

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    /** The share of {@code arbiter.stall} that a query may take. */
    private static final int STALL_TENTHS = 7;

    /** A short {@code arbiter.stall} is meant for inputs, and must not fail a scan. */
    static final long QUERY_NANOS_MIN = TimeUnit.SECONDS.toNanos(7);

    private final Instance instance;
    private final long stallNanos;
    /** The last query that was aborted. */
    private CallMarker.@Nullable Sample aborted;

    public static final class AbandonedQueryException extends Exception {
        private static final long serialVersionUID = 1;

        private final transient @Nullable Thread thread;

        AbandonedQueryException(String message, @Nullable Thread thread) {
            super(message, null, false, false);
            this.thread = thread;
        }

        /** Whether the query still occupies a thread. */
        public boolean isRunning() {
            return thread != null && thread.isAlive();
        }
    }

    QueryWatch(Instance instance, long stallNanos) {
        this.instance = instance;
        this.stallNanos = stallNanos;
    }

    /** The query has been running for this long. */
    void onRunning(CallMarker.Sample sample, long runningNanos) {
        long limitNanos = instance.provider().callTimeLimit().toNanos();
        long deadlineNanos = deadlineNanos(limitNanos);
        if (runningNanos < deadlineNanos) {
            return;
        }
        boolean canAbort = limitNanos > 0 && isInProcess();
        if (!canAbort || runningNanos - deadlineNanos >= StallWatch.ABORT_NANOS) {
            abandon(sample, deadlineNanos);
        } else if (aborted == null || !sample.marker().isIn(aborted)) {
            aborted = sample;
            Fault fault = StallWatch.stalled(sample);
            LOG.warn(
                    "aborting a query that exceeded its deadline: method={}, deadlineMillis={}, instance={}",
                    fault.method(),
                    TimeUnit.NANOSECONDS.toMillis(deadlineNanos),
                    instance,
                    fault.cause());
            ban(sample);
            sample.marker().abort(sample);
        }
    }

    /** A host process enforces a service's time limit itself, and can be replaced if that has no effect. */
    private long deadlineNanos(long limitNanos) {
        long nanos = stallNanos / 10 * STALL_TENTHS;
        return isInProcess() ? Math.max(Math.max(QUERY_NANOS_MIN, limitNanos), nanos) : nanos;
    }

    private boolean isInProcess() {
        return instance.profile().process() == null;
    }

    static void ban(CallMarker.Sample sample) {
        if (sample.query() != null) {
            sample.query().ban().run();
        }
    }

    /** The query is ending this process. Its client must not take it to the next leader. */
    static void onFatal(CallMarker.Sample sample) {
        ban(sample);
        Objects.requireNonNull(sample.task())
                .completeExceptionally(new AbandonedQueryException("the query has crashed the node", null));
    }

    private void abandon(CallMarker.Sample sample, long deadlineNanos) {
        Fault fault = StallWatch.stalled(sample);
        String text = "the query exceeded its deadline and was abandoned: method=" + fault.method()
                + ", deadlineMillis=" + TimeUnit.NANOSECONDS.toMillis(deadlineNanos);
        instance.tryAbandon(sample, () -> {
            LOG.error("{}, instance={}; the instance will be rebuilt", text, instance, fault.cause());
            Objects.requireNonNull(sample.task())
                    .completeExceptionally(
                            new AbandonedQueryException(text, isInProcess() ? sample.marker().thread : null));
        });
    }
}
