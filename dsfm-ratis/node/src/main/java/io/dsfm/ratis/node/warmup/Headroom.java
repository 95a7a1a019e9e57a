package io.dsfm.ratis.node.warmup;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether a running node can spare the memory for a training run, which is not worth running out of memory.
 *
 * @param limitBytes the container's memory limit, or else the machine's memory
 * @param heapMaxBytes the size to which the node's heap may grow
 * @param childrenBytes the resident memory of the node's host processes
 */
public record Headroom(long limitBytes, long heapMaxBytes, long childrenBytes) {

    /** A node's memory outside its heap: code, classes, stacks and direct buffers. */
    private static final long OFF_HEAP_BYTES = 256L << 20;

    /** A training JVM, and the second one that it starts on JDK 25 to write the cache. */
    private static final long TRAINING_BYTES = 1L << 30;

    public static Headroom ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        return new Headroom(
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : Long.MAX_VALUE,
                runtime.maxMemory(),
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

    /** Whether a training JVM fits beside this process, even if this process's heap grows to its maximum. */
    public boolean fitsTraining() {
        return limitBytes - heapMaxBytes - OFF_HEAP_BYTES - childrenBytes >= TRAINING_BYTES;
    }
}
