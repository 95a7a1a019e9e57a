package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.support.thread.Fatal;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The threads that an instance has left behind in a call. They keep their locks, including those on the application's static
 * objects, which the rebuilt instance shares.
 *
 * <p>Threading: any thread.
 */
final class AbandonedThreads {

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final Fatal fatal;

    AbandonedThreads(Fatal fatal) {
        this.fatal = fatal;
    }

    void add(Thread thread) {
        threads.removeIf(earlier -> !earlier.isAlive());
        threads.add(thread);
    }

    /** Stops the node if an instance's thread waits for one of these, because only the end of the process frees that lock. */
    void requireNotBlocking(Instance instance, Thread thread) {
        if (block(thread)) {
            fatal.onFatal(
                    "an abandoned call still holds a lock that the instance needs; restart the process: instance="
                            + instance,
                    Fault.stackOf(thread));
        }
    }

    /** Whether a thread waits for a lock that one of these holds. */
    @SuppressWarnings("deprecation") // threadId() needs Java 19
    boolean block(Thread waiting) {
        if (threads.isEmpty()) {
            return false;
        }
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(waiting.getId());
        return info != null && threads.stream().anyMatch(thread -> thread.getId() == info.getLockOwnerId());
    }
}
