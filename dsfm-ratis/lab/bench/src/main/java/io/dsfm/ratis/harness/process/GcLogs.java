package io.dsfm.ratis.harness.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

    /** The option that makes a JVM log here, to a file with this name and its process id. */
    public String jvmOption(String name) {
        return "-Xlog:gc:file=" + directory.resolve("gc-" + name + "-%p.log") + ":timenanos";
    }

    /** The longest pause of any server that ended within the period. */
    public double longestPauseMillis(long beginNanos, long endNanos) throws IOException {
        double longest = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, FILES)) {
            for (Path file : files) {
                Matcher pause = PAUSE.matcher(Files.readString(file));
                while (pause.find()) {
                    long nanos = Long.parseLong(pause.group(1));
                    if (nanos >= beginNanos && nanos < endNanos) {
                        longest = Math.max(longest, Double.parseDouble(pause.group(2) + "." + pause.group(3)));
                    }
                }
            }
        }
        return longest;
    }

    public void copyTo(Path target) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, FILES)) {
            for (Path file : files) {
                Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
