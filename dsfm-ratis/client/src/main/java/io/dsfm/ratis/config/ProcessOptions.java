package io.dsfm.ratis.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes the host process of an out-of-process instance.
 *
 * <p>Threading: immutable.
 *
 * @param java the home directory of JDK 17 or later; null for the node's JDK
 * @param options JVM options; the node's options are not inherited
 * @param command an external program and its arguments, to run instead of a JVM; empty for a JVM
 * @param replaceAtPercent the heap usage at which a fresh process takes over, 10 to 95, or {@link #NEVER}
 */
public record ProcessOptions(@Nullable Path java, List<String> options, List<String> command, int replaceAtPercent) {

    /** The value of {@code replaceAtPercent} that disables replacement. */
    public static final int NEVER = 0;

    /** Internal: the start of the option that numbers a staggered instance, as in {@code -Ddsfm.stagger=1/2}. */
    public static final String STAGGER = "-Ddsfm.stagger=";

    /** The node's JDK with default options. */
    public static final ProcessOptions DEFAULT = new ProcessOptions(null, List.of(), List.of(), NEVER);

    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use([A-Za-z0-9]+)GC");
    private static final Pattern HEAP = Pattern.compile("-Xmx([0-9]+[kmgtKMGT]?)");

    /** Copies the lists. */
    public ProcessOptions {
        options = List.copyOf(options);
        command = List.copyOf(command);
    }

    /** Returns options for the node's JDK with the given JVM options. */
    public static ProcessOptions of(String... options) {
        return new ProcessOptions(null, List.of(options), List.of(), NEVER);
    }

    /** Returns the {@code java} executable of the given JDK. */
    public static Path program(Path java) {
        return java.resolve("bin").resolve("java");
    }

    /** A short label such as {@code jdk-25,Z,2g}, or {@code process} for default options. */
    String profile() {
        List<String> parts = new ArrayList<>();
        if (!command.isEmpty()) {
            parts.add(fileName(Path.of(command.get(0))));
        }
        if (java != null) {
            parts.add(fileName(java));
        }
        for (String option : options) {
            Matcher collector = COLLECTOR.matcher(option);
            Matcher heap = HEAP.matcher(option);
            if (collector.matches()) {
                parts.add(collector.group(1));
            } else if (heap.matches()) {
                parts.add(heap.group(1));
            }
        }
        return parts.isEmpty() ? "process" : String.join(",", parts);
    }

    static String fileName(Path path) {
        Path name = path.getFileName();
        return name == null ? path.toString() : name.toString();
    }
}
