package io.dsfm.ratis.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** CPU time and memory of running processes. On Linux, CPU time has a resolution of 10 ms. */
public final class ProcessUsage {

    /** Returned when the operating system does not report a value. */
    public static final long UNKNOWN = -1;

    private ProcessUsage() {}

    /** The total CPU time of the processes and their descendants, or {@link #UNKNOWN}. */
    public static long cpuNanos(Collection<Long> pids) {
        long total = 0;
        for (long pid : pids) {
            Optional<Duration> used = cpuTime(pid);
            if (used.isEmpty()) {
                return UNKNOWN;
            }
            total += used.get().toNanos();
            total += descendants(pid)
                    .map(child -> cpuTime(child).orElse(Duration.ZERO).toNanos())
                    .sum();
        }
        return total;
    }

    /** The difference between two readings, or {@link #UNKNOWN} if either is unknown. */
    public static long between(long before, long after) {
        return before == UNKNOWN || after == UNKNOWN ? UNKNOWN : after - before;
    }

    /** The total resident memory of the processes and their descendants, or {@link #UNKNOWN}. */
    public static long residentBytes(Collection<Long> pids) {
        var each = pids.stream()
                .flatMapToLong(pid -> LongStream.concat(LongStream.of(pid), descendants(pid)))
                .map(pid -> statusBytes(pid, "VmRSS"))
                .summaryStatistics();
        return each.getMin() == UNKNOWN ? UNKNOWN : each.getSum();
    }

    /** The peak resident memory of one process, including file mappings, or {@link #UNKNOWN}. */
    public static long peakResidentBytes(long pid) {
        return statusBytes(pid, "VmHWM");
    }

    /** The number of threads of one process, or {@link #UNKNOWN}. */
    public static long threads(long pid) {
        return statusNumber(pid, "Threads", "");
    }

    private static Optional<Duration> cpuTime(long pid) {
        return ProcessHandle.of(pid).flatMap(handle -> handle.info().totalCpuDuration());
    }

    private static LongStream descendants(long pid) {
        return ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::descendants)
                .mapToLong(ProcessHandle::pid);
    }

    private static long statusBytes(long pid, String field) {
        long kilobytes = statusNumber(pid, field, " kB");
        return kilobytes == UNKNOWN ? UNKNOWN : kilobytes << 10;
    }

    private static long statusNumber(long pid, String field, String unit) {
        try {
            Matcher number = Pattern.compile("(?m)^" + field + ":\\s+([0-9]+)" + unit + "$")
                    .matcher(Files.readString(Path.of("/proc", Long.toString(pid), "status")));
            return number.find() ? Long.parseLong(number.group(1)) : UNKNOWN;
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
