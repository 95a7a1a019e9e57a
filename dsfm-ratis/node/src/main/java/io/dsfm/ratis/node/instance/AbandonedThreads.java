package io.dsfm.ratis.node.instance;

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

    void add(Thread thread) {
        threads.removeIf(earlier -> !earlier.isAlive());
        threads.add(thread);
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
