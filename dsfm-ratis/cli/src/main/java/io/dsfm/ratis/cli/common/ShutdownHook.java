package io.dsfm.ratis.cli.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells a command that the JVM is shutting down, as after SIGTERM or Ctrl-C, and gives it time to finish.
 *
 * <p>Threading: created and closed by the command's thread. The callbacks run on the hook's.
 */
public final class ShutdownHook implements AutoCloseable {

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Thread hook;

    /** {@code onEnd} learns whether the hook was closed in time. */
    public ShutdownHook(Runnable stop, long graceSeconds, Consumer<Boolean> onEnd) {
        Runnable onSignal = () -> {
            stop.run();
            onEnd.accept(closed.completeOnTimeout(false, graceSeconds, TimeUnit.SECONDS)
                    .join());
        };
        hook = new Thread(onSignal, "dsfm-shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Whether the JVM is shutting down, which may be the real cause of a failure. */
    public boolean isShuttingDown() {
        return hook.getState() != Thread.State.NEW;
    }

    /** Lets the JVM exit. */
    @Override
    public void close() {
        closed.complete(true);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the hook is already running
        }
    }
}
