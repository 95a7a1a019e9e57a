package io.dsfm.service.guard;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs the migrations of one service class, each on its own thread while the caller is its watchdog. A migration may last
 * as long as it works its way through the rows.
 *
 * <p>Threading: thread-safe.
 */
public final class MigrationGuard {

    /** The state that a migration starts from. */
    public record Source(int version, long digest, long rows) {}

    private record Exceeded(Source source, long limitNanos) {}

    private static final int OPERATIONS_PER_ROW = 6;
    /** A node tries again if the log says that the migration has succeeded elsewhere. */
    private static final int RETRY_FACTOR = 4;

    private static final long WATCH_MILLIS = 20;
    private static final long GRACE_NANOS = 2_000_000_000L;

    private final long firstLimitNanos;
    private final long memoryBytes;
    private volatile @Nullable Exceeded last;

    public MigrationGuard(Duration timeLimit, long memoryBytes) {
        this.firstLimitNanos = timeLimit.toNanos();
        this.memoryBytes = memoryBytes;
    }

    /**
     * Returns or throws what the body does.
     *
     * @throws Aborted if the execution is not a result. The thread may live on, but begins no further table operation.
     */
    public <T> @Nullable T run(Source source, Attempt.Body<T> body) throws Throwable {
        Exceeded earlier = last;
        long limitNanos = earlier != null && earlier.source().equals(source)
                ? Math.min(earlier.limitNanos(), Long.MAX_VALUE / RETRY_FACTOR) * RETRY_FACTOR
                : firstLimitNanos;
        Attempt attempt = new Attempt("@Migration", true, null);
        DeepThread<T> deep = new DeepThread<>(attempt, body, DeepThread.DEEPEST_STACK_BYTES);
        T result;
        try {
            deep.start(attempt);
            try {
                watch(attempt, deep, source.rows() * OPERATIONS_PER_ROW, limitNanos);
            } finally {
                result = deep.finish();
            }
            attempt.throwIfFailed();
        } catch (Aborted e) {
            last = new Exceeded(source, limitNanos);
            throw e;
        }
        return result;
    }

    private void watch(Attempt attempt, DeepThread<?> deep, long operationsMax, long limitNanos) throws Aborted {
        Attempt.Limit time = new Attempt.Limit(
                "runs too long",
                "accepted: " + limitNanos / 1_000_000 + " ms without a table operation, or beyond " + OPERATIONS_PER_ROW
                        + " operations per row; fix the migration, or raise @Service(timeLimitMillis)");
        long progress = 0;
        long progressNanos = System.nanoTime();
        long runningNanos = progressNanos;
        while (!deep.awaitEnd(WATCH_MILLIS)) {
            long nowNanos = System.nanoTime();
            long operations = Math.min(attempt.operations(), operationsMax);
            if (operations > progress) {
                progress = operations;
                progressNanos = nowNanos;
            } else if (nowNanos - progressNanos > limitNanos) {
                attempt.stop(time);
            }
            if (!attempt.watch(memoryBytes, KeptMemory.Rule.REPLAY)) {
                runningNanos = nowNanos;
            } else if (nowNanos - runningNanos > GRACE_NANOS) {
                throw attempt.abandon(deep.thread, time);
            }
        }
    }
}
