package io.dsfm.ratis.client;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the deadlines of all calls while a callback blocks the client's thread in a way that bypasses {@link ClientFuture}, as with
 * {@code allOf} or a latch. That thread can neither send calls nor see their deadlines, so another thread fails them. This also ends
 * the callback's wait, if it is for one of them.
 *
 * <p>The client's thread counts as blocked if a call is overdue, and a task that was then queued has not run by the next check.
 *
 * <p>Threading: thread-safe.
 */
final class CallbackWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackWatch.class);

    private static final long CHECK_MILLIS = 500;

    /** Runs on the JDK's timer thread, so a check must not block. */
    private static final Executor LATER =
            CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private record Call(ClientFuture<?> future, long deadlineNanos) {}

    private final EventLoop eventLoop;

    /** Oldest first. Most calls complete in that order. */
    private final Deque<Call> calls = new ArrayDeque<>();

    private boolean isCheckPending;
    private volatile boolean isTaskPending;

    CallbackWatch(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Guards a future that is about to be returned to the caller. */
    void guard(ClientFuture<?> future, long deadlineNanos) {
        future.eventLoop = eventLoop;
        add(new Call(future, deadlineNanos));
    }

    private synchronized void add(Call call) {
        while (!calls.isEmpty() && calls.getFirst().future().isDone()) {
            calls.removeFirst();
        }
        calls.addLast(call);
        checkLater();
    }

    private synchronized void checkLater() {
        if (!isCheckPending && !calls.isEmpty()) {
            isCheckPending = true;
            LATER.execute(this::check);
        }
    }

    private synchronized void check() {
        calls.removeIf(call -> call.future().isDone());
        long nowNanos = ClientClock.nanos();
        List<Call> overdue =
                calls.stream().filter(call -> call.deadlineNanos() <= nowNanos).toList();
        if (!overdue.isEmpty() && isTaskPending) {
            new FailingThread(overdue).start(); // they stay on the list, in case a callback blocks that thread too
        } else if (!overdue.isEmpty()) {
            queueTask();
        }
        isCheckPending = false;
        checkLater();
    }

    private void queueTask() {
        isTaskPending = true;
        try {
            eventLoop.execute(() -> isTaskPending = false);
        } catch (RejectedExecutionException e) {
            calls.clear(); // the client is closed, and has failed its calls
        }
    }

    /** Whether this thread is failing overdue calls. Like the client's own thread, it runs callbacks, and must not wait for the window. */
    static boolean isOwnThread() {
        return Thread.currentThread() instanceof FailingThread;
    }

    /** Not the common pool, whose threads the program may have blocked too. */
    private static final class FailingThread extends Thread {
        private final List<Call> overdue;

        FailingThread(List<Call> overdue) {
            super("dsfm-callback-watch");
            this.overdue = overdue;
            setDaemon(true);
        }

        @Override
        public void run() {
            LOG.warn("a callback blocks the client's thread, failing the overdue calls: calls={}", overdue.size());
            for (Call call : overdue) {
                // The client's thread may continue at any moment, so the call is not known to stay unsent.
                call.future()
                        .completeExceptionally(new IndeterminateException(
                                "deadline passed while a callback blocked the client's thread: executed=unknown"));
            }
        }
    }
}
