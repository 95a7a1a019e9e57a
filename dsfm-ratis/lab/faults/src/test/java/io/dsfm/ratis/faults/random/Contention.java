package io.dsfm.ratis.faults.random;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Notices what slows the nodes down without delaying a thread that mostly sleeps, since schedulers favor such a thread.
 *
 * <p>Threading: one thread, which asks about twice a second.
 */
final class Contention {

    private static final int COLD_CLASSES_MIN = 30;
    private static final double FOREIGN_LOAD_MAX = 0.4;
    private static final Duration FSYNC_MAX = Duration.ofMillis(200);

    /** Longer than a time slice, so that the thread has to queue with the others. */
    private static final long WORK_NANOS = Duration.ofMillis(6).toNanos();

    /** A new sample makes up one part in this many of the average. */
    private static final int SMOOTHING = 4;

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final Path probe;
    private long loadedClasses;
    private double slowdown = 1;

    /** The directory is on the nodes' disk. */
    Contention(Path directory) {
        this.probe = directory.resolve("fsync-probe");
    }

    /** Whether the JVM has loaded many classes since the last call. */
    boolean isJvmCold() {
        long before = loadedClasses;
        loadedClasses = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        return loadedClasses - before >= COLD_CLASSES_MIN;
    }

    /** Whether other processes have taken much of the machine since the last call. */
    boolean isCpuShared() {
        return system.getCpuLoad() - system.getProcessCpuLoad() > FOREIGN_LOAD_MAX;
    }

    /** How many times longer a busy thread has lately taken than on an idle machine. */
    double measureSlowdown() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long startNanos = System.nanoTime();
        long endCpuNanos = threads.getCurrentThreadCpuTime() + WORK_NANOS;
        while (threads.getCurrentThreadCpuTime() < endCpuNanos) {
            Thread.onSpinWait();
        }
        slowdown += ((double) (System.nanoTime() - startNanos) / WORK_NANOS - slowdown) / SMOOTHING;
        return slowdown;
    }

    boolean isDiskSlow() {
        long startNanos = System.nanoTime();
        try (RandomAccessFile file = new RandomAccessFile(probe.toFile(), "rwd")) {
            file.writeLong(startNanos);
        } catch (IOException e) {
            return true; // a real disk that is full allows no verdict either
        }
        return System.nanoTime() - startNanos > FSYNC_MAX.toNanos();
    }
}
