package io.dsfm.ratis.support.thread;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one node that shares its process. A thread inherits the group of the thread that creates it, so a node
 * that is started in this group runs in it. {@link Daemons} appends the node's label to thread names, which lets a log
 * tell the nodes of a process apart.
 *
 * <p>Threading: thread-safe.
 *
 * <p>Failure: an uncaught exception on one of the node's own threads fails the node. Other threads, such as those of a
 * shared pool that the node happened to use first, are left to the program's handler.
 */
public final class NodeThreads extends ThreadGroup {

    private final String suffix;
    private final Predicate<Thread> isOwn;
    private volatile @Nullable Fatal fatal;

    /**
     * Creates the group.
     *
     * @param isOwn recognizes the node's threads whose names a library chooses
     */
    public NodeThreads(String label, Predicate<Thread> isOwn) {
        super(outside(), "dsfm-" + label);
        this.suffix = "@" + label;
        this.isOwn = isOwn;
    }

    /** Returns the name for a thread of the calling thread's node; unchanged if that has its process to itself. */
    public static String name(String name) {
        NodeThreads node = current();
        return node == null ? name : node.labelled(name);
    }

    /** Returns the calling thread's name, with its node's label also if a library has chosen the name. */
    public static String nameOfCurrent() {
        Thread thread = Thread.currentThread();
        NodeThreads node = current();
        boolean lacksLabel = node != null && !thread.getName().contains(node.suffix) && node.isOwn.test(thread);
        return lacksLabel ? name(thread.getName()) : thread.getName();
    }

    String labelled(String name) {
        return name + suffix;
    }

    /** Returns the calling thread's group, or the group around its node. */
    static ThreadGroup outside() {
        NodeThreads node = current();
        return node == null ? Thread.currentThread().getThreadGroup() : node.getParent();
    }

    /** Returns the calling thread's node, or null if it has none or the node has its process to itself. */
    static @Nullable NodeThreads current() {
        for (ThreadGroup group = Thread.currentThread().getThreadGroup(); group != null; group = group.getParent()) {
            if (group instanceof NodeThreads node) {
                return node;
            }
        }
        return null;
    }

    /** Runs a task on a new non-daemon thread of this group, and waits for it uninterruptibly. */
    public void run(String name, Runnable task) {
        Thread thread = new Thread(this, task, name + suffix);
        thread.setDaemon(false);
        thread.start();
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sets where uncaught exceptions go. Pass null when the node is closed: Java 17 never frees a thread group. */
    public void reportTo(@Nullable Fatal node) {
        fatal = node;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        Fatal node = fatal;
        if (node != null && (thread.getName().contains(suffix) || isOwn.test(thread))) {
            node.onFatal("uncaught exception: thread=" + thread.getName(), failure);
        } else {
            super.uncaughtException(thread, failure);
        }
    }
}
