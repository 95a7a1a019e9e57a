package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.version.SearchMain;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.support.memory.HeapGauge;
import io.dsfm.ratis.support.thread.Nice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the command line of a host process. */
public final class HostCommand {

    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(?:1\\.)?([0-9]+)");

    /** A host that runs out of memory exits, and a new one continues from a snapshot. */
    private static final String EXIT_ON_OOM = "-XX:+ExitOnOutOfMemoryError";

    /** Standard output carries the protocol, so the JVM's own warnings must go to standard error. */
    private static final List<String> SILENT =
            List.of("-Xlog:disable", "-Xlog:all=warning:stderr", "-XX:+DisplayVMOutputToStderr");

    private static final String ONE_CORE = "-XX:ActiveProcessorCount=1";
    /** Half the JVM's default, since a shadow runs two versions. */
    private static final String LESS_MEMORY = "-XX:MaxRAMPercentage=12.5";
    /**
     * A process with both versions of a shadow gets both heaps. It inlines as little as a node on few cores, because compiling
     * otherwise takes more of its time than comparing the first few hundred thousand inputs.
     */
    private static final ProcessOptions JOINT =
            ProcessOptions.of("-XX:MaxRAMPercentage=25", "-XX:InlineSmallCode=500", "-XX:FreqInlineSize=100");

    /**
     * On a contended core, this gives a shadow's process a third of the time of a normal thread. At 19 it would get a
     * seventieth, and hardly advance.
     */
    private static final int NICENESS = 5;

    private static final int NICENESS_MAX = 19;

    private static final List<String> LOW_PRIORITY = Nice.prefix(NICENESS);

    private HostCommand() {}

    /** A background host, such as a shadow's, runs at low priority on at most one core. */
    static List<String> of(ProcessOptions options, boolean isBackground) throws IOException {
        List<String> command = new ArrayList<>(isBackground ? LOW_PRIORITY : List.of());
        command.addAll(options.command().isEmpty() ? java(options, isBackground, HostMain.class) : options.command());
        return command;
    }

    static List<String> ofJointHost() throws IOException {
        List<String> command = new ArrayList<>(LOW_PRIORITY);
        command.addAll(java(JOINT, true, JointHostMain.class));
        return command;
    }

    static List<String> ofSearch(ProcessOptions options) throws IOException {
        List<String> command = new ArrayList<>(LOW_PRIORITY);
        command.addAll(java(options, true, SearchMain.class));
        return command;
    }

    /** A process that nothing waits for gets only the time that others leave. */
    public static List<String> ofLowestPriority(ProcessOptions options, Class<?> main) throws IOException {
        List<String> command = new ArrayList<>(Nice.prefix(NICENESS_MAX));
        command.addAll(java(options, true, main));
        return command;
    }

    private static List<String> java(ProcessOptions options, boolean isBackground, Class<?> main) throws IOException {
        if (!JvmFlags.canStartChild()) {
            throw new IOException(JvmFlags.NO_CHILD);
        }
        Path java = options.java();
        Path home = java == null ? Path.of(System.getProperty("java.home")) : java;
        List<String> command = new ArrayList<>();
        command.add(ProcessOptions.program(home).toString());
        if (Stagger.inherits(options)) {
            command.addAll(InheritedOptions.forCommandLine());
        }
        command.addAll(JvmFlags.required(version(java)));
        command.addAll(JvmFlags.ofApplication());
        command.add(EXIT_ON_OOM);
        command.addAll(SILENT);
        if (isBackground) {
            command.add(ONE_CORE);
            command.add(LESS_MEMORY);
        }
        if (options.replaceAtPercent() != ProcessOptions.NEVER) { // such a host is replaced so that it never collects
            command.add("-D" + HeapGauge.LIMIT_PROPERTY + "=" + HeapGauge.OFF);
        }
        // An archive works only with the JVM that built it.
        List<String> archive = java == null ? JvmFlags.archive(options.options()) : List.of();
        command.addAll(archive);
        command.addAll(Stagger.flags(options.options()));
        command.addAll(options.options()); // last, so that they take precedence
        command.add("-cp");
        command.add(archive.isEmpty() ? JvmFlags.classPath() : JvmFlags.classPathForArchive());
        command.add(main.getName());
        return command;
    }

    /** Reads the feature version from the JDK's {@code release} file, which is faster than starting a JVM. */
    private static int version(@Nullable Path java) throws IOException {
        if (java == null) {
            return Runtime.version().feature();
        }
        Matcher version = VERSION.matcher(Files.readString(java.resolve("release")));
        if (!version.find()) {
            throw new IOException("cannot find the Java version: file=" + java.resolve("release"));
        }
        return Integer.parseInt(version.group(1));
    }
}
