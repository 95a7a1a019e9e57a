package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.PrintWriter;
import java.time.Duration;

/**
 * Shuts the node down gracefully on SIGTERM or SIGINT and exits with 0. By default the JVM would exit with 143 after
 * SIGTERM, as if the node had been killed.
 *
 * <p>Threading: installed and closed by the main thread; runs on a JVM shutdown hook.
 */
public final class NodeShutdown implements AutoCloseable {

    /** How long after the shutdown timeout the process exits even if the node has not stopped. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final AutoCloseable node;
    private final Duration timeout;
    private final PrintWriter err;
    private final Thread hook = new Thread(this::stop, "dsfm-shutdown");

    /** Installs the shutdown hook. */
    public NodeShutdown(AutoCloseable node, Duration timeout, PrintWriter err) {
        this.node = node;
        this.timeout = timeout.plus(GRACE);
        this.err = err;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** From now on, an uncaught exception on any thread also terminates the process. */
    void exitOnUncaught() {
        Thread.setDefaultUncaughtExceptionHandler(this::onUncaught);
    }

    /** Removes the hook when the node has stopped on its own, so that the command chooses the exit code. */
    @Override
    public void close() throws InterruptedException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, so the hook chooses the exit code.
            try {
                hook.join();
            } catch (InterruptedException byHook) {
                hook.join();
            }
        }
    }

    /** Terminates the process, because a node that has lost a thread works only partially. */
    private void onUncaught(Thread thread, Throwable failure) {
        MemoryWatchdog.haltIfOutOfMemory(failure);
        failure.printStackTrace(err);
        halt(ExitCode.INTERNAL, "internal error: thread=" + thread.getName() + ", " + failure);
    }

    private void stop() {
        Daemons.start("dsfm-close", this::closeNode);
        try {
            Thread.sleep(timeout.toMillis());
            halt(ExitCode.FAILED, "the node did not stop in time: waited=" + timeout.toSeconds() + "s");
        } catch (InterruptedException e) {
            halt(ExitCode.FAILED, "interrupted during shutdown");
        }
    }

    private void closeNode() {
        try {
            node.close();
            Runtime.getRuntime().halt(ExitCode.OK.code());
        } catch (ConfigException | DamagedDataException | NodeStartException startupFailure) {
            halt(FailureReport.exitCode(startupFailure), String.valueOf(startupFailure.getMessage()));
        } catch (Exception e) {
            halt(ExitCode.FAILED, "graceful shutdown failed: " + e);
        }
    }

    /** Uses {@code halt}, because {@code exit} would wait for the hook that is calling it. */
    private void halt(ExitCode exitCode, String message) {
        err.println("dsfm node: " + message);
        Runtime.getRuntime().halt(exitCode.code());
    }
}
