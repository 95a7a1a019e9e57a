package io.dsfm.ratis.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** CPU time and memory of running processes. On Linux, CPU time has a resolution of 10 ms. */
public final class ProcessUsage {

    /** Returned when the operating system does not report a value. */
    public static final long UNKNOWN = -1;

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Where {@code cutime} is in {@code /proc/PID/stat}, counted from the field after the name. {@code cstime} is next. */
    private static final int CUTIME_FIELD = 13;

    private static final int READINGS_MAX = 5;

    private ProcessUsage() {}

    /** The total CPU time of the processes and their descendants, or {@link #UNKNOWN}. On Linux, exited descendants count too. */
    public static long cpuNanos(Collection<Long> pids) {
        // The time of a child that exits moves to its parent, so a reading at that moment could miss it.
        for (int reading = 0; reading < READINGS_MAX; reading++) {
            List<Long> tree = withDescendants(pids);
            var each = tree.stream().mapToLong(ProcessUsage::processCpuNanos).summaryStatistics();
            if (each.getMin() != UNKNOWN && tree.equals(withDescendants(pids))) {
                return each.getSum();
            }
        }
        return UNKNOWN;
    }

    /** The difference between two readings. It is {@link #UNKNOWN} if either is, or if the time fell, as after a restart. */
    public static long between(long before, long after) {
        return before == UNKNOWN || after < before ? UNKNOWN : after - before;
    }

    /** The total resident memory of the processes and their descendants, or {@link #UNKNOWN}. */
    public static long residentBytes(Collection<Long> pids) {
        var each = withDescendants(pids).stream()
                .mapToLong(pid -> statusBytes(pid, "VmRSS"))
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

    private static long processCpuNanos(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(handle -> handle.info().totalCpuDuration())
                .map(own -> own.toNanos() + exitedChildrenNanos(pid))
                .orElse(UNKNOWN);
    }

    /** The CPU time of the children that a process has waited for; 0 if the operating system does not report it. */
    private static long exitedChildrenNanos(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return (Long.parseLong(fields[CUTIME_FIELD]) + Long.parseLong(fields[CUTIME_FIELD + 1])) * TICK_NANOS;
        } catch (IOException e) {
            return 0;
        }
    }

    private static List<Long> withDescendants(Collection<Long> pids) {
        return pids.stream()
                .flatMapToLong(pid -> LongStream.concat(LongStream.of(pid), descendants(pid)))
                .boxed()
                .toList();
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
