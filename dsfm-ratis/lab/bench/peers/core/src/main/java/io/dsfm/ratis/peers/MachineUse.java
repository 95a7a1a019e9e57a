package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.process.ProcessUsage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A reading of the machine's cumulative CPU time, in kernel ticks of 10 ms.
 *
 * @param stolen time taken by the hypervisor
 * @param own time used by this process and its servers
 */
record MachineUse(long total, long busy, long stolen, long own) {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int QUIET_SECONDS = 3;
    private static final double QUIET_PERCENT = 5;

    static MachineUse now() throws IOException {
        // Columns: user, nice, system, idle, iowait, irq, softirq, steal.
        String[] line = Files.readAllLines(Path.of("/proc/stat")).get(0).split("\\s+", -1);
        long[] ticks = Arrays.stream(line, 1, 9).mapToLong(Long::parseLong).toArray();
        long total = Arrays.stream(ticks).sum();
        long own = ProcessUsage.cpuNanos(List.of(ProcessHandle.current().pid())) / TICK_NANOS;
        return new MachineUse(total, total - ticks[3] - ticks[4] - ticks[7], ticks[7], own);
    }

    static double loadAverage() {
        return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    }

    /** Waits up to the given time until other programs have been nearly idle for a few seconds. */
    static void awaitQuiet(int seconds) throws IOException, InterruptedException {
        MachineUse before = now();
        for (int waited = 0, quiet = 0; waited < seconds && quiet < QUIET_SECONDS; waited++) {
            TimeUnit.SECONDS.sleep(1);
            MachineUse after = now();
            quiet = after.since(before).get("otherCpuPercent") < QUIET_PERCENT ? quiet + 1 : 0;
            before = after;
        }
    }

    double ownMicrosSince(MachineUse earlier) {
        return (own - earlier.own) * TICK_NANOS / 1e3;
    }

    /** CPU use since an earlier reading, in percent of all cores. */
    Map<String, Double> since(MachineUse earlier) {
        long ownTicks = own - earlier.own;
        double percent = 100.0 / Math.max(1, total - earlier.total);
        return Map.of(
                "ownCpuPercent", ownTicks * percent,
                "otherCpuPercent", Math.max(0, busy - earlier.busy - ownTicks) * percent,
                "stolenCpuPercent", (stolen - earlier.stolen) * percent,
                "loadAverage", loadAverage());
    }
}
