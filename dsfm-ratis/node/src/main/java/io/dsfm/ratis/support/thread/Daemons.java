package io.dsfm.ratis.support.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Creates named daemon threads. */
public final class Daemons {

    /**
     * Runs occasional tasks, which may block. Use it instead of the common pool, which has a single thread on two cores, and
     * which the embedding program may occupy. Idle threads end after a second.
     */
    public static final Executor POOL = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), shared("dsfm-pool"));

    private Daemons() {}

    /** A factory of daemon threads with this name, which belong to the caller's {@linkplain NodeThreads node}. */
    public static ThreadFactory named(String name) {
        return of(NodeThreads.current(), name);
    }

    /** A factory of daemon threads that belong to the given node, if any. */
    public static ThreadFactory of(@Nullable NodeThreads node, String name) {
        return in(node, node == null ? name : node.labelled(name));
    }

    /** A factory of daemon threads that belong to no node. */
    public static ThreadFactory shared(String name) {
        return task -> in(NodeThreads.outside(), name).newThread(task);
    }

    private static ThreadFactory in(@Nullable ThreadGroup group, String name) {
        return task -> {
            Thread thread = new Thread(group, task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Runs the task on a new daemon thread. */
    public static void start(String name, Runnable task) {
        named(name).newThread(task).start();
    }
}
