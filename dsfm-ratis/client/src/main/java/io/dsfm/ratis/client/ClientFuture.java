package io.dsfm.ratis.client;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A future that a client's I/O thread completes, or a stage that depends on one. That thread would wait for it forever, so
 * it gets an exception instead.
 */
class ClientFuture<T> extends CompletableFuture<T> {
    /** Set before the future is returned. Null in a dependent stage, and in a future that no caller sees. */
    @Nullable
    EventLoop eventLoop;

    /** The client's own future: this one, or the one that this stage depends on. */
    ClientFuture<?> source() {
        return this;
    }

    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        return new Stage<>(source());
    }

    @Override
    public final T join() {
        refuseDeadlock();
        return super.join();
    }

    @Override
    public final T get() throws InterruptedException, ExecutionException {
        refuseDeadlock();
        return super.get();
    }

    @Override
    public final T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0) {
            refuseDeadlock();
        }
        return super.get(timeout, unit);
    }

    private void refuseDeadlock() {
        ClientFuture<?> source = source();
        EventLoop completer = source.eventLoop;
        if (!isDone() && !source.isDone() && completer != null && completer.inEventLoop()) {
            throw new IllegalStateException(
                    "a callback must not wait for another call, because it runs on the thread that"
                            + " completes that call; use thenCompose or thenApplyAsync. The call itself continues");
        }
    }

    private static final class Stage<T> extends ClientFuture<T> {
        private final ClientFuture<?> source;

        Stage(ClientFuture<?> source) {
            this.source = source;
        }

        @Override
        ClientFuture<?> source() {
            return source;
        }
    }
}
