package io.dsfm.ratis.cli;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.NodeStartException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Closes the node when the process gets SIGTERM or SIGINT, and then ends the process with exit code 0. The JVM itself
 * would end with 143 after SIGTERM, as if the node had been killed.
 *
 * <p>Threading: installed and closed by the main thread; acts on the JVM's shutdown thread.
 */
final class NodeShutdown implements AutoCloseable {

    /** How much longer than its shutdown timeout the node may take before the process ends all the same. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final AutoCloseable node;
    private final Duration bound;
    private final PrintWriter err;
    private final Thread hook = new Thread(this::stop, "dsfm-shutdown");

    private NodeShutdown(AutoCloseable node, Duration bound, PrintWriter err) {
        this.node = node;
        this.bound = bound.plus(GRACE);
        this.err = err;
    }

    /** Installs this object for signals. */
    static NodeShutdown install(AutoCloseable node, Duration bound, PrintWriter err) {
        NodeShutdown shutdown = new NodeShutdown(node, bound, err);
        Runtime.getRuntime().addShutdownHook(shutdown.hook);
        return shutdown;
    }

    /** From now on it also ends the process when a thread fails with an uncaught exception. */
    void endOnUncaught() {
        Thread.setDefaultUncaughtExceptionHandler(this::onUncaught);
    }

    /** Removes this object, since the node has ended by itself and the command decides on the exit code. */
    @Override
    public void close() throws InterruptedException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is ending already, and the hook decides on the exit code.
            try {
                hook.join();
            } catch (InterruptedException byHook) {
                hook.join();
            }
        }
    }

    /** Ends the process, since a node that has lost a thread works only in part. */
    private void onUncaught(Thread thread, Throwable failure) {
        failure.printStackTrace(err);
        end(ExitCode.INTERNAL, "internal error: thread=" + thread.getName() + ", " + failure);
    }

    private void stop() {
        CountDownLatch closed = new CountDownLatch(1);
        Thread closing = new Thread(() -> closeNode(closed), "dsfm-close");
        closing.setDaemon(true);
        closing.start();
        try {
            if (!closed.await(bound.toNanos(), TimeUnit.NANOSECONDS)) {
                end(ExitCode.FAILED, "the node did not stop in time: waited=" + bound.toSeconds() + "s");
            }
        } catch (InterruptedException e) {
            end(ExitCode.FAILED, "interrupted while the node stopped");
        }
        end(ExitCode.OK, "");
    }

    private void closeNode(CountDownLatch closed) {
        try {
            node.close();
        } catch (ConfigException | DamagedDataException | NodeStartException e) {
            end(FailureReport.exitCode(e), String.valueOf(e.getMessage())); // of a start that was under way
        } catch (Exception e) {
            end(ExitCode.FAILED, "the node did not stop in order: " + e);
        }
        closed.countDown();
    }

    /** Not {@code exit}, which would wait for the hook that calls it. */
    private void end(ExitCode exitCode, String message) {
        if (!message.isEmpty()) {
            err.println("dsfm node: " + message);
            err.flush();
        }
        Runtime.getRuntime().halt(exitCode.code());
    }
}
