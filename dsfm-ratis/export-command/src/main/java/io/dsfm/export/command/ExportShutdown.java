package io.dsfm.export.command;

import io.dsfm.export.Exporter;
import io.dsfm.ratis.cli.ExitCode;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Stops the exporter gracefully on SIGTERM or SIGINT, and exits with 0.
 *
 * <p>Threading: created and closed by the main thread; runs on a JVM shutdown hook.
 */
final class ExportShutdown implements AutoCloseable {

    /** Exiting within a transaction is safe, so a sink that hangs is not waited for any longer. */
    private static final long WAIT_SECONDS = 5;

    private final Exporter exporter;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread hook = new Thread(this::onSignal, "dsfm-shutdown");

    ExportShutdown(Exporter exporter) {
        this.exporter = exporter;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void onSignal() {
        exporter.stop();
        try {
            boolean isStopped = stopped.await(WAIT_SECONDS, TimeUnit.SECONDS);
            LoggerFactory.getLogger(Exporter.class)
                    .info(
                            "{}: sequence={}",
                            isStopped ? "stopped" : "stopped without an answer from the sink",
                            exporter.status().sequence());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(ExitCode.OK.code());
    }

    /** Reports that the exporter has returned. */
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
