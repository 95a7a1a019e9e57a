package io.dsfm.ratis.support.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * This JVM's heap, from its management beans. It knows the collectors and their pools, and leaves all decisions to its callers.
 *
 * <p>Threading: any thread.
 */
public final class JvmHeap implements Heap {

    /** The beans under which G1, the serial and the parallel collector count full collections. */
    private static final Set<String> FULL_COLLECTORS = Set.of("G1 Old Generation", "MarkSweepCompact", "PS MarkSweep");

    private static final String G1_OLD_POOL = "G1 Old Gen";

    /**
     * A heap is nearly full if a collection leaves all of its pools in this table above their percentage. Serial and
     * Parallel leave objects in eden only if the old generation has no room for them. The concurrent collectors are
     * missing, because their usage after a collection includes all garbage that was allocated during it.
     */
    private static final Map<String, Integer> FULL_PERCENT =
            Map.of(G1_OLD_POOL, 90, "Tenured Gen", 90, "Eden Space", 60, "PS Old Gen", 90, "PS Eden Space", 40);

    private static final Set<String> METASPACE_POOLS = Set.of("Metaspace", "Compressed Class Space");
    private static final int METASPACE_FULL_PERCENT = 90;

    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final List<GarbageCollectorMXBean> fullCollectors = collectors.stream()
            .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
            .toList();
    private final List<MemoryPoolMXBean> youngPools = new ArrayList<>();
    private final List<MemoryPoolMXBean> otherPools = new ArrayList<>();
    private final List<MemoryPoolMXBean> countedPools = new ArrayList<>();
    private final List<MemoryPoolMXBean> metaspace = new ArrayList<>();
    private final long maxBytes = Runtime.getRuntime().maxMemory();

    public JvmHeap() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            String name = pool.getName();
            if (pool.getType() == MemoryType.HEAP) {
                boolean isYoung = name.contains("Eden") || name.contains("Young");
                (isYoung ? youngPools : otherPools).add(pool);
            } else if (METASPACE_POOLS.contains(name)) {
                metaspace.add(pool);
            }
            if (FULL_PERCENT.containsKey(name)) {
                countedPools.add(pool);
            }
        }
    }

    /** Whether this JVM can be made to collect. Epsilon cannot, nor can a concurrent collector without explicit collections. */
    boolean canCollect() {
        if (!fullCollectors.isEmpty()) {
            return true;
        }
        return collectors.stream().noneMatch(collector -> collector.getName().startsWith("Epsilon"))
                && hasFlag("DisableExplicitGC", false);
    }

    /** Returns a reader of the old generation's used bytes, if the JVM uses G1 and {@link #collect} is concurrent. */
    public Optional<LongSupplier> concurrentOldGeneration() {
        for (MemoryPoolMXBean pool : otherPools) {
            if (pool.getName().equals(G1_OLD_POOL) && hasFlag("ExplicitGCInvokesConcurrent", true)) {
                return Optional.of(() -> pool.getUsage().getUsed());
            }
        }
        return Optional.empty();
    }

    private static boolean hasFlag(String name, boolean value) {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm != null && Boolean.parseBoolean(jvm.getVMOption(name).getValue()) == value;
    }

    /**
     * Makes the JVM count the collections that leave a pool nearly full. Call it only in a JVM that DSFM owns.
     *
     * @return the number of counted pools
     */
    public int startCountingFullPools() {
        for (MemoryPoolMXBean pool : countedPools) {
            int percent = FULL_PERCENT.getOrDefault(pool.getName(), 0);
            pool.setCollectionUsageThreshold(pool.getUsage().getMax() / 100 * percent);
        }
        return countedPools.size();
    }

    /** Reads how many collections have left each counted pool nearly full. It does not allocate. */
    public void readFullPoolCounts(long[] counts) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] = countedPools.get(i).getCollectionUsageThresholdCount();
        }
    }

    public boolean isMetaspaceFull() {
        for (MemoryPoolMXBean pool : metaspace) {
            MemoryUsage usage = pool.getUsage();
            if (usage.getMax() > 0 && usage.getCommitted() >= usage.getMax() / 100 * METASPACE_FULL_PERCENT) {
                return true;
            }
        }
        return false;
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

    /** The total time of all collections. */
    public long collectionMillis() {
        return collectors.stream()
                .mapToLong(bean -> Math.max(0, bean.getCollectionTime()))
                .sum();
    }

    private static long count(List<GarbageCollectorMXBean> beans) {
        long count = 0;
        for (GarbageCollectorMXBean bean : beans) {
            count += Math.max(0, bean.getCollectionCount()); // -1 if undefined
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
