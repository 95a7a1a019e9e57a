package io.dsfm.ratis.support.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * This JVM's heap, from its management beans.
 *
 * <p>Threading: one thread.
 */
public final class JvmHeap implements Heap {

    /** The beans under which G1, the serial and the parallel collector count full collections. */
    public static final Set<String> FULL_COLLECTORS = Set.of("G1 Old Generation", "MarkSweepCompact", "PS MarkSweep");

    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final List<GarbageCollectorMXBean> fullCollectors = collectors.stream()
            .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
            .toList();
    private final List<MemoryPoolMXBean> youngPools;
    private final List<MemoryPoolMXBean> otherPools;
    private final long maxBytes = Runtime.getRuntime().maxMemory();

    JvmHeap() {
        Map<Boolean, List<MemoryPoolMXBean>> byIsYoung = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .collect(Collectors.partitioningBy(pool -> pool.getName().matches(".*(Eden|Young).*")));
        youngPools = byIsYoung.getOrDefault(true, List.of());
        otherPools = byIsYoung.getOrDefault(false, List.of());
    }

    /** Whether this JVM can be made to collect. Epsilon cannot, nor can a concurrent collector without explicit collections. */
    boolean canCollect() {
        if (!fullCollectors.isEmpty()) {
            return true;
        }
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm != null
                && collectors.stream()
                        .noneMatch(collector -> collector.getName().startsWith("Epsilon"))
                && !Boolean.parseBoolean(jvm.getVMOption("DisableExplicitGC").getValue());
    }

    @Override
    public int maxMebibytes() {
        return (int) (maxBytes >> 20);
    }

    @Override
    public int occupiedPercent() {
        long bytes = 0;
        // Serial and Parallel leave live objects in eden once the old generation is full.
        for (MemoryPoolMXBean pool : youngPools) {
            bytes += usedBytes(pool.getCollectionUsage());
        }
        for (MemoryPoolMXBean pool : otherPools) {
            bytes += usedBytes(pool.getUsage());
        }
        return (int) Math.min(100, 100 * bytes / maxBytes);
    }

    private static long usedBytes(@Nullable MemoryUsage usage) {
        return usage == null ? 0 : usage.getUsed();
    }

    @Override
    public long collections() {
        return count(collectors);
    }

    @Override
    public long fullCollections() {
        return count(fullCollectors);
    }

    private static long count(List<GarbageCollectorMXBean> beans) {
        long count = 0;
        for (GarbageCollectorMXBean bean : beans) {
            count += bean.getCollectionCount();
        }
        return count;
    }

    @Override
    public void collect() {
        System.gc();
    }

    @Override
    public boolean tryCollectFully() {
        if (fullCollectors.isEmpty()) { // such as ZGC, whose cycle is exact while little is allocated
            long before = collections();
            System.gc();
            return collections() != before;
        }
        long before = fullCollections();
        try {
            // A class histogram starts with a full collection, whatever the flags have made of System.gc().
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException e) { // a runtime without diagnostic commands
            System.gc();
        }
        return fullCollections() != before;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }
}
