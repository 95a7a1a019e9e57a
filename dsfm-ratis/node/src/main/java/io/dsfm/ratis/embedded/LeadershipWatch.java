package io.dsfm.ratis.embedded;

import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.support.thread.Daemons;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a {@link LeadershipListener}. It polls the node, because Ratis reports a gain and the following loss on different
 * threads, in either order. Polling also needs no queue for a slow listener, and never delivers a backlog of stale gains.
 *
 * <p>Threading: calls the listener on a thread of its own; any thread may end it.
 */
final class LeadershipWatch {

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipWatch.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Duration LAST_CALL_TIMEOUT = Duration.ofSeconds(5);

    private final EmbeddedNode embedded;
    private final DsfmNode node;
    private final LeadershipListener listener;
    private final Thread thread;
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean isEnding;

    LeadershipWatch(EmbeddedNode embedded, DsfmNode node, LeadershipListener listener) {
        this.embedded = embedded;
        this.node = node;
        this.listener = listener;
        this.thread = Daemons.shared("leadership@" + node.config().group() + "/"
                        + node.config().node())
                .newThread(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!isEnding) {
                OptionalLong term = node.leaderTerm();
                if (term.isPresent()) {
                    reportTerm(term.getAsLong());
                } else {
                    pause();
                }
            }
        } finally {
            finished.complete(true);
        }
    }

    private void reportTerm(long term) {
        call(() -> listener.onLeadershipGained(embedded, term), term);
        while (!isEnding && node.leadsIn(term)) {
            pause();
        }
        call(() -> listener.onLeadershipLost(embedded, term), term);
    }

    private void call(Runnable method, long term) {
        try {
            method.run();
        } catch (Throwable e) { // Kotlin and Lombok also throw checked exceptions
            LOG.warn("the leadership listener threw an exception: {}, term={}", embedded, term, e);
        }
    }

    private static void pause() {
        Thread.interrupted(); // a listener may have left the flag set, which would make this spin
        LockSupport.parkNanos(POLL_NANOS);
    }

    /** Reports the loss if the listener was told of a gain, and nothing after that. Does not wait. */
    void end() {
        isEnding = true;
    }

    /** After {@link #end}, waits uninterruptibly for the last call, unless the listener itself is the caller. */
    void awaitLastCall() {
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        boolean hasReturned = finished.copy()
                .completeOnTimeout(false, LAST_CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (!hasReturned) {
            LOG.warn(
                    "the leadership listener has not returned, so the node stops without waiting for it: {}, waitedSeconds={}",
                    embedded,
                    LAST_CALL_TIMEOUT.toSeconds());
        }
    }
}
