package io.dsfm.demo.fault;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Times a failover, from the signal to the first result of an order submitted after it. The old leader cannot have
 * produced that result. Results of earlier orders may already have been in flight and are ignored, so the time is never
 * understated.
 *
 * <p>Threading: any thread, but each method is called by one thread at a time.
 */
final class FailoverTimer {

    private volatile @Nullable Pending pending;

    private record Pending(long submitted, long injectedNanos, CompletableFuture<Long> failoverNanos) {}

    /**
     * Starts timing, right after the leader was signalled.
     *
     * @param submitted the number of orders submitted so far; none may be submitted during this call
     * @return a future for the failover time
     */
    CompletableFuture<Long> begin(long submitted, long nowNanos) {
        CompletableFuture<Long> failoverNanos = new CompletableFuture<>();
        pending = new Pending(submitted, nowNanos, failoverNanos);
        return failoverNanos;
    }

    void onResult(long order, long nowNanos) {
        Pending watched = pending;
        if (watched != null && order > watched.submitted) {
            pending = null;
            watched.failoverNanos.complete(nowNanos - watched.injectedNanos);
        }
    }
}
