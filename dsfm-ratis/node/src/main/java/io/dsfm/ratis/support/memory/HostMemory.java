package io.dsfm.ratis.support.memory;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** How much memory the container or the machine has left for a child process. */
public final class HostMemory {

    /** A node's memory outside its heap: code, classes, stacks and direct buffers. */
    public static final long OFF_HEAP_BYTES = 256L << 20;

    private HostMemory() {}

    /** Returns the container's memory limit, or else the machine's memory. */
    public static long limitBytes() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : Long.MAX_VALUE;
    }

    /** Returns the resident memory of this process's descendants. */
    public static long childrenBytes() {
        return ProcessHandle.current()
                .descendants()
                .mapToLong(HostMemory::residentBytes)
                .sum();
    }

    /** Returns what is left even if this process's heap grows to its maximum. Negative if the children have taken too much. */
    public static long spareBytes() {
        Runtime jvm = Runtime.getRuntime();
        long growthBytes = jvm.maxMemory() - jvm.totalMemory();
        long ownBytes =
                Math.max(residentBytes(ProcessHandle.current()) + growthBytes, jvm.maxMemory() + OFF_HEAP_BYTES);
        long availableBytes = read(Path.of("/proc/meminfo"), "MemAvailable:").orElse(Long.MAX_VALUE);
        return Math.min(limitBytes() - ownBytes - childrenBytes(), availableBytes - growthBytes - OFF_HEAP_BYTES);
    }

    private static long residentBytes(ProcessHandle process) {
        return read(Path.of("/proc", Long.toString(process.pid()), "status"), "VmRSS:")
                .orElse(0);
    }

    private static OptionalLong read(Path file, String key) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith(key))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .findFirst();
        } catch (IOException e) {
            return OptionalLong.empty(); // the process has exited, or this is not Linux
        }
    }
}
