package io.dsfm.ratis.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Stops a {@link SubscriberCommand} gracefully on SIGTERM or SIGINT, and exits with 0.
 *
 * <p>Threading: created and closed by the main thread; runs on a JVM shutdown hook.
 */
public final class GracefulStop implements AutoCloseable {

    /** Exiting within a transaction is safe, so a sink that hangs is not waited for any longer. */
    private static final long WAIT_SECONDS = 5;

    private final Runnable stop;
    private final Supplier<String> position;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread hook = new Thread(this::onSignal, "dsfm-shutdown");

    public GracefulStop(Runnable stop, Supplier<String> position) {
        this.stop = stop;
        this.position = position;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void onSignal() {
        stop.run();
        try {
            boolean isStopped = stopped.await(WAIT_SECONDS, TimeUnit.SECONDS);
            LoggerFactory.getLogger(GracefulStop.class)
                    .info("{}: {}", isStopped ? "stopped" : "stopped without an answer from the sink", position.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(ExitCode.OK.code());
    }

    /** Reports that the command has returned. */
    @Override
    public void close() {
        stopped.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the hook is running, and ends the process
        }
    }
}
