package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.node.instance.QueryWatch.AbandonedQueryException;
import io.dsfm.ratis.support.thread.Runaways;
import io.dsfm.statemachine.internal.FrozenQueries;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one long query on a thread of its own, and enforces its limits.
 *
 * <pre>
 * RUNNING  --the deadline, or too much memory--> ABORTING, and banned; the answer is the service's error
 * RUNNING  --no longer wanted--> ABORTING; there is no answer
 * ABORTING --does not end--> abandoned and banned; the thread is left behind, and the instance is not affected
 * </pre>
 *
 * <p>Threading: the supervising thread.
 */
final class QueryRun {

    static final long TICK_MILLIS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    /** The deadline, as a multiple of {@code arbiter.stall}. It is generous, because no input waits. */
    private static final int STALL_FACTOR = 3;

    private static final long NOT_ABORTED = -1;

    private final LongQuery query;
    private final FrozenQueries.View view;
    private final LastCalls.Slot slot;
    private final long deadlineNanos;
    private final FutureTask<byte[]> answer;
    private final Thread thread;

    private long runningNanos;
    /** The value of {@code runningNanos} when the query was aborted. */
    private long abortedNanos = NOT_ABORTED;

    private boolean isCancelled;

    QueryRun(LongQuery query, FrozenQueries.View view, LastCalls.Slot slot, Duration stall, ThreadFactory threads) {
        this.query = query;
        this.view = view;
        this.slot = slot;
        long limitNanos = query.instance().provider().callTimeLimit().toNanos();
        this.deadlineNanos = Math.max(Math.max(QueryWatch.QUERY_NANOS_MIN, limitNanos), STALL_FACTOR * stall.toNanos());
        this.answer = new FutureTask<>(() -> query.run(view));
        this.thread = threads.newThread(answer);
    }

    /**
     * Starts the query, and returns its answer.
     *
     * @throws CancellationException if it was aborted because it was no longer wanted
     */
    byte[] supervise(BooleanSupplier isWanted)
            throws ExecutionException, InterruptedException, AbandonedQueryException {
        thread.start();
        while (true) {
            long startNanos = System.nanoTime();
            try {
                byte[] bytes = answer.get(TICK_MILLIS, TimeUnit.MILLISECONDS);
                if (isCancelled) {
                    throw new CancellationException();
                }
                return bytes;
            } catch (TimeoutException e) {
                tick(System.nanoTime() - startNanos, isWanted.getAsBoolean());
            }
        }
    }

    /** The query has been running for another {@code elapsedNanos}. */
    void tick(long elapsedNanos, boolean isWanted) throws AbandonedQueryException {
        runningNanos += StallWatch.countedNanos(thread, elapsedNanos);
        if (CrashReport.OF_THIS_PROCESS.exists()) {
            slot.suspect();
            query.ban(() -> false);
            throw new AbandonedQueryException("the node has crashed during the query", null);
        }
        boolean isFillingHeap = view.watch();
        if (abortedNanos != NOT_ABORTED) {
            onAborting();
        } else if (isFillingHeap) {
            slot.suspect();
            query.ban(() -> false);
            abort();
        } else if (runningNanos >= deadlineNanos) {
            Throwable stack = Fault.stackOf(thread);
            LOG.warn(
                    "aborting a query that exceeded its deadline: method={}, deadlineMillis={}, instance={}",
                    Fault.methodOnStack(stack),
                    TimeUnit.NANOSECONDS.toMillis(deadlineNanos),
                    query.instance(),
                    stack);
            query.ban(() -> false);
            abort();
        } else if (!isWanted) {
            isCancelled = true;
            abort();
        }
    }

    private void abort() {
        abortedNanos = runningNanos;
        askToEnd();
    }

    private void askToEnd() {
        if (isCancelled) {
            view.cancel();
        } else {
            view.abort();
        }
    }

    private void onAborting() throws AbandonedQueryException {
        askToEnd(); // again, since the first time may have been before the handler began
        if (runningNanos - abortedNanos >= StallWatch.RUNAWAY_NANOS) {
            Runaways.add(thread, thread::isAlive);
        }
        if (runningNanos - abortedNanos >= StallWatch.ABORT_NANOS) {
            Throwable stack = Fault.stackOf(thread);
            String text = "the query cannot be stopped, and was abandoned: method=" + Fault.methodOnStack(stack);
            LOG.error("{}, instance={}; restart the node to free its thread", text, query.instance(), stack);
            query.instance().abandoned.add(thread);
            query.ban(thread::isAlive);
            throw new AbandonedQueryException(text, thread);
        }
    }
}
