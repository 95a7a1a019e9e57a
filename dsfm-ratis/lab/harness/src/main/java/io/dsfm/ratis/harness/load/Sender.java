package io.dsfm.ratis.harness.load;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends the next request of a workload to the system under test.
 *
 * <p>Threading: called by one thread at a time; the future may complete on any thread.
 */
@FunctionalInterface
public interface Sender {

    /** Sends one request without waiting for its result. Reports a failure through the future, and does not throw. */
    CompletableFuture<?> send();

    /** Calls a client that may throw, and converts the exception into a failed future. */
    static <T> CompletableFuture<T> catching(Supplier<CompletableFuture<T>> submit) {
        try {
            return submit.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
