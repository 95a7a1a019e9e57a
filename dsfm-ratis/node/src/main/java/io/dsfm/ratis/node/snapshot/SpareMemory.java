package io.dsfm.ratis.node.snapshot;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** Estimates whether the JVM can hold spare state machines. It does not see memory that native code allocates. */
final class SpareMemory {
    /** With the spare machines, the heap must stay below the occupancy at which a node warns. */
    private static final int PERCENT_MAX = 60;

    private SpareMemory() {}

    /** Each spare machine is taken to need an instance's share of the memory in use, and at least a snapshot's size. */
    static boolean hasRoom(int instances, int spares, long snapshotBytes) {
        // By default, direct buffers have the same limit as the heap.
        long limitBytes = Runtime.getRuntime().maxMemory() / 100 * PERCENT_MAX;
        try {
            long heapBytes = oldGenerationBytes();
            long directBytes = directBytes();
            return heapBytes + spares * Math.max(heapBytes / instances, snapshotBytes) < limitBytes
                    && directBytes + spares * (directBytes / instances) < limitBytes;
        } catch (IllegalArgumentException | InternalError e) {
            return false; // some collectors report inconsistent numbers while they resize a pool
        }
    }

    /** The young generation is mostly garbage. */
    private static long oldGenerationBytes() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()) {
                MemoryUsage usage = pool.getUsage();
                bytes += usage == null ? 0 : usage.getUsed();
            }
        }
        return bytes;
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
