package io.dsfm.ratis.harness.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The servers' garbage collection logs, one per process. On Linux, their timestamps come from the same clock as
 * {@link System#nanoTime}.
 *
 * @param directory should be in memory, because a JVM writes its log during the pause unless it has
 *     {@code -Xlog:async}
 */
public record GcLogs(Path directory) {

    private static final String FILES = "gc-*.log";
    private static final Pattern PAUSE = Pattern.compile("(?m)^\\[(\\d+)ns].* Pause .* (\\d+)[.,](\\d+)ms$");

    /** A stop-the-world pause. */
    public record Pause(long endNanos, double millis) {

        private static final double NANOS_PER_MILLI = 1e6;

        /** How long this pause and the other one were both in progress. */
        public double overlapMillis(Pause other) {
            long overlapNanos = Math.min(endNanos, other.endNanos) - Math.max(beginNanos(), other.beginNanos());
            return Math.max(0, overlapNanos) / NANOS_PER_MILLI;
        }

        private long beginNanos() {
            return endNanos - Math.round(millis * NANOS_PER_MILLI);
        }
    }

    /** The option that makes a JVM log here, to a file with this name and its process id. */
    public String jvmOption(String name) {
        return "-Xlog:gc:file=" + directory.resolve("gc-" + name + "-%p.log") + ":timenanos";
    }

    /** The longest pause of any server that ended within the period. */
    public double longestPauseMillis(long beginNanos, long endNanos) throws IOException {
        return read(FILES, beginNanos, endNanos).stream()
                .mapToDouble(Pause::millis)
                .max()
                .orElse(0);
    }

    /** The pauses that ended within the period, of the JVMs that log under this name. */
    public List<Pause> pauses(String name, long beginNanos, long endNanos) throws IOException {
        return read("gc-" + name + "-*.log", beginNanos, endNanos);
    }

    private List<Pause> read(String glob, long beginNanos, long endNanos) throws IOException {
        List<Pause> pauses = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            for (Path file : files) {
                Matcher pause = PAUSE.matcher(Files.readString(file));
                while (pause.find()) {
                    long nanos = Long.parseLong(pause.group(1));
                    if (nanos >= beginNanos && nanos < endNanos) {
                        pauses.add(new Pause(nanos, Double.parseDouble(pause.group(2) + "." + pause.group(3))));
                    }
                }
            }
        }
        return pauses;
    }

    public void copyTo(Path target) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, FILES)) {
            for (Path file : files) {
                Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
