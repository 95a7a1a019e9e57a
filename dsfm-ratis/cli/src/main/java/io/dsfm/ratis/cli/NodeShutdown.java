package io.dsfm.ratis.cli;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.thread.Daemons;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shuts the node down gracefully on SIGTERM or SIGINT and exits with 0. By default the JVM would exit with 143 after
 * SIGTERM, as if the node had been killed.
 *
 * <p>Threading: installed and closed by the main thread; runs on a JVM shutdown hook.
 */
final class NodeShutdown implements AutoCloseable {

    /** How long after the shutdown timeout the process exits even if the node has not stopped. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final AutoCloseable node;
    private final Duration timeout;
    private final PrintWriter err;
    private final Thread hook = new Thread(this::stop, "dsfm-shutdown");

    private NodeShutdown(AutoCloseable node, Duration timeout, PrintWriter err) {
        this.node = node;
        this.timeout = timeout.plus(GRACE);
        this.err = err;
    }

    static NodeShutdown install(AutoCloseable node, Duration timeout, PrintWriter err) {
        NodeShutdown shutdown = new NodeShutdown(node, timeout, err);
        Runtime.getRuntime().addShutdownHook(shutdown.hook);
        return shutdown;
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
        failure.printStackTrace(err);
        halt(ExitCode.INTERNAL, "internal error: thread=" + thread.getName() + ", " + failure);
    }

    private void stop() {
        CountDownLatch closed = new CountDownLatch(1);
        Daemons.start("dsfm-close", () -> closeNode(closed));
        try {
            if (!closed.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                halt(ExitCode.FAILED, "the node did not stop in time: waited=" + timeout.toSeconds() + "s");
            }
        } catch (InterruptedException e) {
            halt(ExitCode.FAILED, "interrupted during shutdown");
        }
        halt(ExitCode.OK, "");
    }

    private void closeNode(CountDownLatch closed) {
        try {
            node.close();
        } catch (ConfigException | DamagedDataException | NodeStartException e) {
            halt(
                    FailureReport.exitCode(e),
                    String.valueOf(e.getMessage())); // from a startup that was still in progress
        } catch (Exception e) {
            halt(ExitCode.FAILED, "graceful shutdown failed: " + e);
        }
        closed.countDown();
    }

    /** Uses {@code halt}, because {@code exit} would wait for the hook that is calling it. */
    private void halt(ExitCode exitCode, String message) {
        if (!message.isEmpty()) {
            err.println("dsfm node: " + message);
        }
        Runtime.getRuntime().halt(exitCode.code());
    }
}
