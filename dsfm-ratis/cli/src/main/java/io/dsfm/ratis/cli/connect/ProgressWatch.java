package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.CommandProgress;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the progress that nodes report for a long command. It prints the progress, and restarts the deadline whenever
 * the command advances, so that {@code --deadline} limits only the time without progress.
 *
 * <p>Threading: any thread.
 */
public final class ProgressWatch {

    /** The time between two lines about one node. A command that is quicker prints nothing. */
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PrintWriter err;
    private final Runnable restartDeadline;
    private final LongSupplier nanoClock;
    private final Map<String, Reported> nodes = new HashMap<>();
    private @Nullable String lastActivity;

    private final class Reported {
        long printedNanos = nanoClock.getAsLong() - LINE_NANOS / 2;
        /** The step in the last report, unless the command had advanced. */
        @Nullable
        String stalledActivity;
        /** The lowest remaining work since the node last reported that it was working. */
        long leastRemaining = Long.MAX_VALUE;
    }

    ProgressWatch(PrintWriter err, Runnable restartDeadline, LongSupplier nanoClock) {
        this.err = err;
        this.restartDeadline = restartDeadline;
        this.nanoClock = nanoClock;
    }

    /** Follows the long commands that are sent through {@code client} from now on, and returns the client. */
    public NodeClient follow(NodeClient client) {
        String node = client.welcome().getNode();
        return client.onProgress(progress -> onReport(node, progress));
    }

    /** Handles a node's report, and returns whether the command has advanced. */
    public synchronized boolean onReport(String node, CommandProgress progress) {
        long nowNanos = nanoClock.getAsLong();
        Reported reported = nodes.computeIfAbsent(node, first -> new Reported());
        if (nowNanos - reported.printedNanos >= LINE_NANOS) {
            reported.printedNanos = nowNanos;
            err.println(node + ": " + progress.getActivity());
        }
        lastActivity = progress.getActivity();
        if (progress.hasRemaining() && progress.getRemaining() >= reported.leastRemaining) {
            reported.stalledActivity = progress.getActivity();
            return false;
        }
        reported.stalledActivity = null;
        reported.leastRemaining = progress.hasRemaining() ? progress.getRemaining() : Long.MAX_VALUE;
        restartDeadline.run();
        return true;
    }

    /** Returns the step at which a node last reported no progress, or null if it has advanced since. */
    public synchronized @Nullable String stalledActivity(String node) {
        Reported reported = nodes.get(node);
        return reported == null ? null : reported.stalledActivity;
    }

    /** Returns the most recently reported step, or null if no node has reported one. */
    public synchronized @Nullable String lastActivity() {
        return lastActivity;
    }
}
