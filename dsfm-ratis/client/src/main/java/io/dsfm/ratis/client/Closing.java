package io.dsfm.ratis.client;

import io.netty.util.concurrent.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The bounded wait for a client that is closing. */
final class Closing {

    private Closing() {}

    /**
     * Waits for a client to stop, and then for its event loop, up to {@code millis} each.
     *
     * @param ended completes when the client has stopped, with the termination future of its event loop
     */
    static void await(CompletableFuture<Future<?>> ended, long millis) {
        try {
            ended.get(millis, TimeUnit.MILLISECONDS).awaitUninterruptibly(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closing continues in the background
        } catch (ExecutionException | TimeoutException e) {
            // The client is still closing a session on an unresponsive node, and will time out shortly.
        }
    }
}
