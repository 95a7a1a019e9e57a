package io.dsfm.service.meter;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs a call under a {@link Meter}. The size of the caller's stack must not decide a result, so a call that nests deeply
 * is undone, and repeated on a thread whose stack holds the whole {@link Budget#depth}.
 */
public final class MeteredCall {

    /** Fits into any ordinary stack, with a library's frames between the application's. */
    private static final int SHALLOW_DEPTH = 256;

    private static final long DEEP_STACK_BYTES = 64L << 20;

    /** The application's code. */
    @FunctionalInterface
    public interface Body<T> {
        @Nullable
        T run() throws Throwable;
    }

    private record Ended<T>(@Nullable T result, @Nullable Throwable failure) {}

    private MeteredCall() {}

    /**
     * Runs a call that can be repeated.
     *
     * @param undo returns to the state before the call
     * @throws Overrun if the call exceeds the budget, whatever else it returns or throws
     */
    public static <T> @Nullable T run(String method, Budget budget, Body<T> body, Runnable undo) throws Throwable {
        Meter meter = new Meter(method, budget, SHALLOW_DEPTH);
        try {
            return attempt(meter, body);
        } catch (Overrun e) {
            if (!meter.isTooDeep()) {
                throw e;
            }
        }
        undo.run();
        return runOnce(method, budget, body);
    }

    /** Like {@link #run}, for a call that cannot be repeated. It costs a new thread. */
    public static <T> @Nullable T runOnce(String method, Budget budget, Body<T> body) throws Throwable {
        CompletableFuture<Ended<T>> ended = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                ended.complete(new Ended<>(attempt(new Meter(method, budget, budget.depth()), body), null));
            } catch (Throwable thrown) {
                ended.complete(new Ended<>(null, thrown));
            }
        };
        Thread thread = new Thread(null, task, Thread.currentThread().getName() + "-deep", DEEP_STACK_BYTES);
        thread.setDaemon(true);
        thread.start();
        Ended<T> end = ended.join(); // not interruptible, because the call is using the state
        if (end.failure() != null) {
            throw end.failure();
        }
        return end.result();
    }

    private static <T> @Nullable T attempt(Meter meter, Body<T> body) throws Throwable {
        Meter outer = Meter.current();
        Meter.resume(meter);
        T result;
        try {
            result = body.run();
        } catch (StackOverflowError e) { // inside a library, whose frames are not counted
            throw meter.tooDeep(e);
        } catch (Throwable thrown) {
            throw meter.overrun() == null ? thrown : meter.overrun();
        } finally {
            Meter.resume(outer);
        }
        if (meter.overrun() != null) {
            throw meter.overrun();
        }
        return result;
    }
}
