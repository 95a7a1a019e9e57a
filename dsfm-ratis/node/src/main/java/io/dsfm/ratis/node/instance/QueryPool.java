package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.internal.FrozenQueries;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Runs a node's long queries on frozen views, a few at a time. A query gets its view only when its turn comes, so waiting
 * queries retain no rows. The pool's threads only supervise: each {@link QueryRun} has a thread of its own for the
 * application's code, which may never return.
 *
 * <p>Threading: any thread. The pool's threads exist only while they are needed.
 */
public final class QueryPool {

    /** How many queries run at a time. Half of the cores stay free for inputs, except on the smallest machines. */
    public static final int RUNNING_MAX =
            Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors() / 2));

    public static final int WAITING_MAX = 64;

    /** A node does not know a caller's deadline. Without this bound, a backlog could consist of queries that nobody awaits. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final String STOPPING = "the node is shutting down; retry the query";
    private static final long IDLE_SECONDS = 10;
    private static final long STOP_MILLIS = 2_000;

    private final ThreadPoolExecutor supervisors = new ThreadPoolExecutor(
            RUNNING_MAX,
            RUNNING_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            Daemons.named("query-watch"));
    private final ThreadFactory threads = Daemons.named("query");
    /** Lowest first, so that a query which crashes the process twice is likely to do so in the same slot. */
    private final Queue<Integer> freeSlots =
            new PriorityBlockingQueue<>(IntStream.range(0, RUNNING_MAX).boxed().toList());

    private final Duration stall;
    private final Duration waitMax;

    /** The query was not answered, and may be retried. */
    public static final class BusyException extends Exception {
        private static final long serialVersionUID = 1;

        private BusyException(String message) {
            super(message, null, false, false);
        }
    }

    /** Creates a pool whose deadlines derive from {@code arbiter.stall}. */
    public QueryPool(Duration stall) {
        this(stall, WAIT_MAX);
    }

    QueryPool(Duration stall, Duration waitMax) {
        this.stall = stall;
        this.waitMax = waitMax;
        supervisors.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs the query when its turn comes.
     *
     * @return the answer; fails with {@link BusyException} if the query should be retried later, with
     *     {@link QueryWatch.AbandonedQueryException} if it hangs, or as {@link LongQuery#freeze} does
     */
    public CompletableFuture<byte[]> submit(LongQuery query) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        long queuedNanos = System.nanoTime();
        try {
            supervisors.execute(() -> serve(query, queuedNanos, answer));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(refusal());
        }
        return answer;
    }

    /** Aborts all queries, and waits briefly until their views are released. */
    public void stop() throws InterruptedException {
        supervisors.shutdown();
        boolean unused = supervisors.awaitTermination(STOP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void serve(LongQuery query, long queuedNanos, CompletableFuture<byte[]> answer) {
        int slot = freeSlots.remove();
        try {
            if (!isWanted(query)) {
                throw new CancellationException();
            }
            if (System.nanoTime() - queuedNanos > waitMax.toNanos()) {
                throw refusal();
            }
            run(query, query.instance().gate().querySlot(slot), answer);
        } catch (Exception | Error e) {
            fail(answer, e);
        } finally {
            freeSlots.add(slot);
        }
    }

    private void run(LongQuery query, LastCalls.Slot slot, CompletableFuture<byte[]> answer)
            throws ExecutionException, InterruptedException {
        FrozenQueries.View view = awaitView(query);
        slot.onLongQuery(query.digest());
        try {
            answer.complete(new QueryRun(query, view, slot, stall, threads).supervise(() -> isWanted(query)));
        } catch (Exception | Error e) {
            fail(answer, e); // before the release, which waits for a read that may never end
        } finally {
            if (!CrashReport.OF_THIS_PROCESS.exists()) { // the next process must find the record
                slot.onIdle();
            }
            view.release();
        }
    }

    private static void fail(CompletableFuture<byte[]> answer, Throwable failure) {
        if (failure instanceof CancellationException) { // any other reason for it leaves nobody to tell
            answer.completeExceptionally(new BusyException(STOPPING));
        } else {
            answer.completeExceptionally(failure instanceof ExecutionException ? failure.getCause() : failure);
        }
    }

    private FrozenQueries.View awaitView(LongQuery query) throws ExecutionException, InterruptedException {
        CompletableFuture<FrozenQueries.View> freezing = query.freeze();
        while (true) {
            try {
                return freezing.get(QueryRun.TICK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (!isWanted(query)) {
                    var unused = freezing.thenAccept(FrozenQueries.View::release);
                    throw new CancellationException();
                }
            }
        }
    }

    private boolean isWanted(LongQuery query) {
        return query.isWanted()
                && !supervisors.isShutdown()
                && !query.instance().isEnded();
    }

    private BusyException refusal() {
        return new BusyException(
                supervisors.isShutdown()
                        ? STOPPING
                        : "too many long queries; retry later: accepted: " + RUNNING_MAX + " running, and "
                                + WAITING_MAX + " waiting for up to " + waitMax.toSeconds() + "s");
    }
}
