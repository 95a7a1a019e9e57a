package io.dsfm.ratis.client;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a callback's wait for calls that it has made itself, if the wait bypasses {@link ClientFuture}, as with {@code allOf} or a
 * latch. The blocked thread can neither send those calls nor see their deadlines, so another thread fails them.
 *
 * <p>Threading: thread-safe.
 */
final class CallbackWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackWatch.class);

    /** The time between two checks, and the grace after a deadline, in which a free thread fails the call itself. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Executor LATER =
            CompletableFuture.delayedExecutor(CHECK_NANOS, TimeUnit.NANOSECONDS, CallbackWatch::onNewThread);

    private record Call(ClientFuture<?> future, long deadlineNanos) {}

    private final EventLoop eventLoop;
    private final Runnable onThreadFree = this::forget;

    /** The calls that the event loop has made since it was last seen to run a task. */
    private final List<Call> calls = new ArrayList<>();

    private boolean isCheckPending;

    CallbackWatch(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Not the common pool, whose threads the program may have blocked too. */
    private static void onNewThread(Runnable task) {
        Thread thread = new Thread(task, "dsfm-callback-watch");
        thread.setDaemon(true);
        thread.start();
    }

    /** Guards a future that is about to be returned to the caller. */
    void guard(ClientFuture<?> future, long deadlineNanos) {
        future.eventLoop = eventLoop;
        if (eventLoop.inEventLoop()) {
            add(new Call(future, deadlineNanos));
        }
    }

    private synchronized void add(Call call) {
        if (calls.isEmpty()) {
            try {
                eventLoop.execute(onThreadFree);
            } catch (RejectedExecutionException e) {
                return; // the client is closed, and refuses the call
            }
        }
        calls.add(call);
        checkLater();
    }

    private synchronized void forget() {
        calls.clear();
    }

    private synchronized void checkLater() {
        if (!isCheckPending && !calls.isEmpty()) {
            isCheckPending = true;
            LATER.execute(this::check);
        }
    }

    private void check() {
        List<Call> overdue = takeOverdue();
        if (!overdue.isEmpty()) {
            LOG.warn(
                    "a callback blocks the client's thread, failing the calls that it has made: calls={}",
                    overdue.size());
        }
        for (Call call : overdue) {
            // The thread may continue at any moment, so the call is not known to stay unsent.
            call.future()
                    .completeExceptionally(new IndeterminateException(
                            "deadline passed while a callback blocked the client's thread: executed=unknown"));
        }
    }

    private synchronized List<Call> takeOverdue() {
        long limitNanos = ClientClock.nanos() - CHECK_NANOS;
        List<Call> overdue = calls.stream()
                .filter(call ->
                        call.deadlineNanos() <= limitNanos && !call.future().isDone())
                .toList();
        calls.removeIf(call -> call.deadlineNanos() <= limitNanos);
        isCheckPending = false;
        checkLater();
        return overdue;
    }
}
