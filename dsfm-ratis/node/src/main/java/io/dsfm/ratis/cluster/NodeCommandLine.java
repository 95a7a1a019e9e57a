package io.dsfm.ratis.cluster;

import static java.util.stream.Collectors.joining;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.support.thread.Processors;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the command line for a child JVM that uses this JVM's Java, class path and flags, with a different heap size.
 *
 * <p>Nodes create a missing CDS cache. Set the system property {@value #NO_WARM_UP} to {@code true} in this process to
 * prevent that.
 */
public final class NodeCommandLine {

    /** Flags that the child does not inherit: heap, debuggers, agents, log files and ports. */
    private static final List<String> NOT_INHERITED = List.of(
            "-Xmx",
            "-Xms",
            "-Xmn",
            "-Xlog",
            "-Xrun",
            "-Xdebug",
            "-verbose",
            "-agent",
            "-javaagent",
            "-XX:MaxHeap",
            "-XX:InitialHeap",
            "-XX:MaxRAM",
            "-XX:InitialRAM",
            "-XX:MinRAM",
            "-XX:HeapDumpPath",
            "-XX:ErrorFile",
            "-XX:StartFlightRecording",
            "-Dcom.sun.management",
            "-Dsurefire",
            "-Ddsfm.bench.",
            "-D" + ApplicationClassPath.PROPERTY + "=",
            "-D" + JvmFlags.ARCHIVE,
            "-Djava.security.manager");

    private static final String TIERED_STOP = "-XX:TieredStopAtLevel=";

    /**
     * Lowers the C2 thresholds for the training run. A node immediately optimizes the methods that training optimized,
     * and with the default thresholds training would finish before reaching the methods that run once per log entry.
     */
    private static final List<String> PROFILING = List.of(
            TIERED_STOP + "4",
            "-XX:Tier4InvocationThreshold=1000",
            "-XX:Tier4MinInvocationThreshold=200",
            "-XX:Tier4CompileThreshold=3000");

    /** With profiles in its AOT cache, a JVM compiles eagerly while it starts. Other versions may lack this diagnostic flag. */
    private static final List<String> NO_PROFILES = Runtime.version().feature() == 25
            ? List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining")
            : List.of();

    /** The kernel resets a killed process's connections only after freeing its memory, which huge pages speed up. */
    private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";

    /** Not for nodes, which survive an impossible allocation and halt by themselves if their memory is exhausted. */
    private static final String CRASH_ON_OOM = "-XX:+CrashOnOutOfMemoryError";

    private static final String NO_CORE_DUMP = "-XX:-CreateCoredumpOnCrash";

    private static final String ON_ERROR = "-XX:OnError=";

    /** Keeps a node's other threads running after a fatal JVM error, so that they can tell its peers the cause. */
    private static final String LINGER_ON_ERROR = ON_ERROR + "sleep 0.5";

    private static final String NODE_COMMAND = "node";

    /** The system property that disables the warm-up of nodes. */
    public static final String NO_WARM_UP = "dsfm.no-warm-up";

    /** The former name of {@link #NO_WARM_UP}, which is still accepted. */
    public static final String NO_REHEARSAL = "dsfm.no-rehearsal";

    private NodeCommandLine() {}

    /** Returns the command that runs a node, with {@code --join} if it is joining a running group. */
    static List<String> of(Path config, boolean isJoining, WarmUpMode warmUp, int heapMegabytes, List<String> flags) {
        List<String> arguments = new ArrayList<>(List.of(NODE_COMMAND, "--config", config.toString()));
        if (isJoining) {
            arguments.add("--join");
        }
        boolean isCold = Boolean.getBoolean(NO_WARM_UP) || Boolean.getBoolean(NO_REHEARSAL);
        if (isCold || warmUp == WarmUpMode.NEVER) {
            arguments.add("--no-warm-up");
        } else if (warmUp == WarmUpMode.FIRST) {
            arguments.add("--warm-up-first");
        }
        return of(TetheredNode.class, heapMegabytes, flags, arguments);
    }

    /** Internal: returns the command that runs several nodes in one process, without a warm-up, until this process exits. */
    public static List<String> ofNodes(List<Path> configs, int heapMegabytes) {
        List<String> arguments = new ArrayList<>(List.of(NODE_COMMAND, "--no-warm-up"));
        configs.forEach(config -> arguments.addAll(List.of("--config", config.toString())));
        return of(TetheredNode.class, heapMegabytes, arguments);
    }

    /** Returns the command that runs the {@code main} method of {@code program}. */
    public static List<String> of(Class<?> program, int heapMegabytes, List<String> arguments) {
        return of(program, heapMegabytes, List.of(), arguments);
    }

    /**
     * Returns the command for a training run. It runs {@code dsfm} with these arguments, exits if this process does,
     * and writes a CDS archive or, on JDK 25 and later, an AOT cache with method profiles.
     */
    public static List<String> ofTraining(Path archive, int heapMegabytes, List<String> arguments) {
        return ofTraining(archive, heapMegabytes, arguments, true);
    }

    /** Internal: like {@link #ofTraining(Path, int, List)}, with method profiles only if {@code wantsProfiles}. */
    public static List<String> ofTraining(
            Path archive, int heapMegabytes, List<String> arguments, boolean wantsProfiles) {
        boolean isProfiled = Runtime.version().feature() >= JvmFlags.PROFILED_SINCE;
        String flag = (isProfiled ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=") + archive;
        List<String> flags = new ArrayList<>(JvmFlags.objectLayout());
        flags.add(flag);
        if (isProfiled) {
            flags.addAll(wantsProfiles ? PROFILING : NO_PROFILES);
        }
        // The JVM cannot create an AOT cache with directories on the class path, although it can use one.
        String classPath =
                isProfiled ? JvmFlags.jars().collect(joining(File.pathSeparator)) : JvmFlags.classPathForArchive();
        return of(TetheredNode.class, heapMegabytes, flags, arguments, classPath);
    }

    /** Like {@link #of(Class, int, List)}, with JVM flags that override the inherited ones. */
    public static List<String> of(Class<?> program, int heapMegabytes, List<String> flags, List<String> arguments) {
        List<String> archive = JvmFlags.archive(
                Stream.concat(inherited().stream(), flags.stream()).toList());
        return of(
                program,
                heapMegabytes,
                Stream.concat(archive.stream(), flags.stream()).toList(),
                arguments,
                archive.isEmpty() ? JvmFlags.classPath() : JvmFlags.classPathForArchive());
    }

    private static List<String> of(
            Class<?> program, int heapMegabytes, List<String> flags, List<String> arguments, String classPath) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(inherited());
        command.addAll(ApplicationClassPath.ofProcess().jvmOptions());
        JvmFlags.required(Runtime.version().feature()).stream()
                .filter(flag -> !command.contains(flag))
                .forEach(command::add);
        if (command.stream().noneMatch(flag -> flag.startsWith(TIERED_STOP))) {
            command.addAll(compilerFlags());
        }
        if (System.getProperty("os.name").equals("Linux")) {
            command.add(HUGE_PAGES);
        }
        command.add("-Xmx" + heapMegabytes + "m");
        command.add(NO_CORE_DUMP);
        boolean isNode = !arguments.isEmpty() && arguments.get(0).equals(NODE_COMMAND);
        if (!isNode) {
            command.add(CRASH_ON_OOM);
        } else if (Stream.concat(command.stream(), flags.stream()).noneMatch(flag -> flag.startsWith(ON_ERROR))) {
            command.add(LINGER_ON_ERROR);
        }
        command.addAll(flags); // last, so that they take precedence
        if (!flags.contains("-cp")) {
            command.addAll(List.of("-cp", classPath));
        }
        command.add(program.getName());
        command.addAll(arguments);
        return command;
    }

    /**
     * Returns the default JIT flags for one of several JVMs on this machine. With few cores the flags limit compilation
     * to C1, because C2 would keep the cores busy for minutes. On a larger machine the list is empty.
     */
    public static List<String> compilerFlags() {
        return Processors.areFew() ? List.of(TIERED_STOP + "1") : List.of();
    }

    private static List<String> inherited() {
        return inherited(ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    static List<String> inherited(List<String> flags) {
        return flags.stream()
                .filter(flag -> NOT_INHERITED.stream().noneMatch(flag::startsWith) && !JvmFlags.isOfThisArchive(flag))
                .filter(flag -> !flag.equals(LINGER_ON_ERROR))
                .toList();
    }
}
