package io.dsfm.ratis.node.warmup;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether a running node can spare the memory for a warm-up or a training run. Neither is worth running out of memory.
 *
 * @param limitBytes the container's memory limit, or else the machine's memory
 * @param heapMaxBytes the size to which the node's heap may grow
 * @param heapUsedBytes the heap in use, including garbage
 * @param childrenBytes the resident memory of the node's host processes
 */
public record Headroom(long limitBytes, long heapMaxBytes, long heapUsedBytes, long childrenBytes) {

    /** A node's memory outside its heap: code, classes, stacks and direct buffers. */
    private static final long OFF_HEAP_BYTES = 256L << 20;
    /** The direct buffers of the node and of the warm-up's three nodes, with a wide margin. */
    private static final long WARM_UP_DIRECT_BYTES = 128L << 20;

    private static final long WARM_UP_HEAP_BYTES = 64L << 20;
    /** A training JVM, and the second one that it starts on JDK 25 to write the cache. */
    private static final long TRAINING_BYTES = 1L << 30;

    public static Headroom ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        return new Headroom(
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : Long.MAX_VALUE,
                runtime.maxMemory(),
                runtime.totalMemory() - runtime.freeMemory(),
                ProcessHandle.current()
                        .descendants()
                        .mapToLong(Headroom::residentBytes)
                        .sum());
    }

    private static long residentBytes(ProcessHandle process) {
        try {
            return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .sum();
        } catch (IOException e) {
            return 0; // the process has exited, or this is not Linux
        }
    }

    /** Whether the warm-up fits into this process. By default, the maximum heap size also limits direct buffers. */
    public boolean fitsWarmUp() {
        return heapMaxBytes - heapUsedBytes >= WARM_UP_HEAP_BYTES
                && heapMaxBytes >= WARM_UP_DIRECT_BYTES + WARM_UP_HEAP_BYTES
                && spareBytes(heapUsedBytes) >= WARM_UP_DIRECT_BYTES + WARM_UP_HEAP_BYTES;
    }

    /** Whether a training JVM fits beside this process, even if this process's heap grows to its maximum. */
    public boolean fitsTraining() {
        return spareBytes(heapMaxBytes) >= TRAINING_BYTES;
    }

    private long spareBytes(long heapBytes) {
        return limitBytes - heapBytes - OFF_HEAP_BYTES - childrenBytes;
    }
}
