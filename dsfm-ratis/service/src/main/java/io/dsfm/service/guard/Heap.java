package io.dsfm.service.guard;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;

/**
 * Reads the JVM's memory figures. "Used" leaves out eden, which is mostly garbage.
 *
 * <p>Threading: thread-safe.
 */
final class Heap {

    static final long UNKNOWN = -1;

    private static final List<MemoryPoolMXBean> POOLS = findPools();

    /** Of the old generation, which is less than the heap for some collectors. */
    static final long MAX_BYTES = POOLS.stream()
            .mapToLong(pool -> pool.getUsage().getMax())
            .filter(bytes -> bytes > 0)
            .max()
            .orElse(Runtime.getRuntime().maxMemory());

    /** Without the pauses of concurrent cycles, which do not tell garbage from live objects. */
    private static final List<GarbageCollectorMXBean> COLLECTORS = POOLS.isEmpty()
            ? List.of()
            : ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> !collector.getName().matches(".*(Pauses|Concurrent GC)"))
                    .toList();

    private static final boolean HAS_EXTENSIONS = hasExtensions();

    private Heap() {}

    /** Loads the management classes, which takes longer than a loop needs to fill a small heap. */
    static void prepare() {}

    static long usedBytes() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            bytes += pool.getUsage().getUsed();
        }
        return bytes;
    }

    /** Returns what the thread has ever allocated, or {@link #UNKNOWN}. */
    static long allocatedBytes(Thread thread) {
        return HAS_EXTENSIONS ? Extensions.allocatedBytes(thread) : UNKNOWN;
    }

    /** Returns what all threads, even those that have ended, have ever allocated, or {@link #UNKNOWN}. */
    static long allocatedBytes() {
        return HAS_EXTENSIONS ? Extensions.allocatedBytes() : UNKNOWN;
    }

    /** Changes with each collection that {@link #survivingBytes} reports. */
    static long collections() {
        long count = 0;
        for (GarbageCollectorMXBean collector : COLLECTORS) {
            count += collector.getCollectionCount();
        }
        return count;
    }

    /** Returns what the latest collection has left, or {@link #UNKNOWN}. */
    static long survivingBytes() {
        return HAS_EXTENSIONS ? Extensions.survivingBytes() : UNKNOWN;
    }

    private static List<MemoryPoolMXBean> findPools() {
        try {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool ->
                            pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                    .toList();
        } catch (LinkageError e) { // a runtime without java.management
            return List.of();
        }
    }

    private static boolean hasExtensions() {
        try {
            var unused = Extensions.survivingBytes();
            return Extensions.allocatedBytes(Thread.currentThread()) >= UNKNOWN;
        } catch (LinkageError | ClassCastException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** All uses of {@code com.sun.management}, which a runtime may lack. */
    private static final class Extensions {
        private static final com.sun.management.ThreadMXBean THREADS =
                (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

        @SuppressWarnings("deprecation") // threadId() needs Java 19
        static long allocatedBytes(Thread thread) {
            return THREADS.getThreadAllocatedBytes(thread.getId());
        }

        /** The method is part of Java 21, and of the updates of Java 17 since 17.0.9. */
        static long allocatedBytes() {
            try {
                return (Long) com.sun.management.ThreadMXBean.class
                        .getMethod("getTotalThreadAllocatedBytes")
                        .invoke(THREADS);
            } catch (ReflectiveOperationException e) {
                return UNKNOWN;
            }
        }

        static long survivingBytes() {
            long bytes = UNKNOWN;
            long latestMillis = -1;
            for (GarbageCollectorMXBean collector : COLLECTORS) {
                var info = ((com.sun.management.GarbageCollectorMXBean) collector).getLastGcInfo();
                if (info != null && info.getEndTime() >= latestMillis) {
                    latestMillis = info.getEndTime();
                    bytes = sum(info.getMemoryUsageAfterGc());
                }
            }
            return bytes;
        }

        private static long sum(Map<String, MemoryUsage> usages) {
            long bytes = 0;
            for (MemoryPoolMXBean pool : POOLS) {
                MemoryUsage usage = usages.get(pool.getName());
                bytes += usage == null ? 0 : usage.getUsed();
            }
            return bytes;
        }
    }
}
