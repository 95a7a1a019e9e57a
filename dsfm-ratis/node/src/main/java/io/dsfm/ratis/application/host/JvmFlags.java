package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Flags and class paths for child JVMs that run DSFM's classes. */
public final class JvmFlags {

    /**
     * For applications that use Agrona, as the {@code dsfm} launcher sets them. DSFM itself needs none.
     */
    private static final List<String> OPENS = Stream.of("jdk.internal.misc", "sun.nio.ch", "java.nio", "java.util.zip")
            .map(name -> "--add-opens=java.base/" + name + "=ALL-UNNAMED")
            .toList();

    /** Silence warnings from JDK {@value #NATIVES_SINCE} on. Older JVMs reject these flags. */
    private static final List<String> NATIVES =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    private static final int NATIVES_SINCE = 23;
    private static final int FINAL_FIELDS_SINCE = 26;

    /** The system property that names the CDS archive or AOT cache. The file need not exist. */
    public static final String ARCHIVE = "dsfm.class-archive";

    private static final String AOT_CACHE = "-XX:AOTCache=";
    private static final String SHARED_ARCHIVE = "-XX:SharedArchiveFile=";
    /** The first JDK version with an AOT cache that includes method profiles. */
    public static final int PROFILED_SINCE = 25;

    /**
     * JDK 25 delays profiling by a factor of 100 to 250 for methods that ran in training but were not optimized, so a
     * busy node would run them unoptimized for minutes. It also relocates the whole cache at each start, which JDK 17 does not.
     * These are diagnostic flags, which other versions may not have.
     */
    private static final List<String> CACHE_TUNING = Runtime.version().feature() == 25
            ? List.of(
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:Tier0ProfileDelayFactor=1",
                    "-XX:Tier2ProfileDelayFactor=1",
                    "-XX:ArchiveRelocationMode=0")
            : List.of();

    /** Options that select another archive or prevent the JVM from starting with one. */
    private static final Pattern OTHER_ARCHIVE = Pattern.compile(
            "-Xshare.*|-XX:.*(SharedArchive|ArchiveClasses|SharedClassList|LoadedClassList|DynamicDump|AOT).*");

    /** The system property that tells the shaded jars to log as the command line does, not to a surrounding program. */
    public static final String OWN_LOG = "dsfm.log.own";

    /** The system properties with which the command line sets up logging. */
    private static final List<String> LOGGING = List.of(OWN_LOG, "dsfm.log.level", "java.util.logging.config.class");

    /** Explains a false result of {@link #canStartChild}. */
    public static final String NO_CHILD =
            "cannot start a child JVM, because DSFM is in a nested jar or on the module path, not on the class path";

    private JvmFlags() {}

    /** Whether a child JVM would find DSFM's classes on {@link #classPath}. */
    public static boolean canStartChild() {
        String resource = JvmFlags.class.getName().replace('.', '/') + ".class";
        return !JvmFlags.class.getModule().isNamed() && ClassLoader.getSystemResource(resource) != null;
    }

    /** Returns the flags that give a host process this process's application and log level. */
    public static List<String> ofApplication() {
        return Stream.concat(
                        ApplicationClassPath.ofProcess().jvmOptions().stream(),
                        LOGGING.stream()
                                .filter(name -> System.getProperty(name) != null)
                                .map(name -> "-D" + name + "=" + System.getProperty(name)))
                .toList();
    }

    public static List<String> required(int javaVersion) {
        List<String> flags = new ArrayList<>(OPENS);
        if (javaVersion >= NATIVES_SINCE) {
            flags.addAll(NATIVES);
        }
        if (javaVersion >= FINAL_FIELDS_SINCE) {
            flags.add("--enable-final-field-mutation=ALL-UNNAMED"); // for RatisState
        }
        return flags;
    }

    /**
     * Returns the flags that make a child JVM with the same Java and class path use the archive, if there is one. If
     * the archive does not match, the child silently starts without it.
     *
     * @param others the child's other flags
     */
    public static List<String> archive(List<String> others) {
        String file = System.getProperty(ARCHIVE, "");
        if (file.isEmpty() || !isComplete(file) || others.stream().anyMatch(OTHER_ARCHIVE.asMatchPredicate())) {
            return List.of();
        }
        boolean isProfiled = Runtime.version().feature() >= PROFILED_SINCE;
        return Stream.of(
                        CACHE_TUNING.stream().filter(flag -> !isSet(flag, others)),
                        isModified(file) ? Stream.of("-XX:+VerifySharedSpaces") : Stream.<String>empty(),
                        Stream.of("-D" + ARCHIVE + "=" + file, (isProfiled ? AOT_CACHE : SHARED_ARCHIVE) + file),
                        (isProfiled ? Stream.of("aot*", "cds*") : Stream.of("cds*"))
                                .flatMap(tags -> Stream.of("-Xlog:" + tags + "=off", "-Xlog:" + tags + "=off:stderr")))
                .flatMap(flags -> flags)
                .toList();
    }

    /** Whether the archive has been written to since its creation, so that its checksum is worth the time. */
    private static boolean isModified(String file) {
        return new File(file).lastModified() > new File(file + ".txt").lastModified();
    }

    /** Checks the archive's size against its sidecar file, because the JVM crashes on a truncated file. */
    private static boolean isComplete(String file) {
        try {
            return Files.readAllLines(Path.of(file + ".txt")).contains("bytes=" + Files.size(Path.of(file)));
        } catch (IOException e) {
            return false; // the child starts without the archive
        }
    }

    /** Whether {@code others} already sets the option of a {@code NAME=VALUE} flag. */
    private static boolean isSet(String flag, List<String> others) {
        String name = flag.substring(0, flag.indexOf('=') + 1);
        return !name.isEmpty() && others.stream().anyMatch(other -> other.startsWith(name));
    }

    /**
     * Returns the flags that give a child JVM this JVM's object layout, regardless of its heap size. An archive matches
     * only one layout, and ZGC and heaps of 32 GB or more do not use compressed oops.
     */
    public static List<String> objectLayout() {
        return Stream.concat(
                        System.getProperty("java.vm.compressedOopsMode") == null
                                ? Stream.of("-XX:-UseCompressedOops")
                                : Stream.empty(),
                        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                                .filter(flag -> flag.endsWith("UseCompactObjectHeaders")))
                .toList();
    }

    /** Whether the flag selects DSFM's archive, as set by the launcher or {@link #archive}. */
    public static boolean isOfThisArchive(String flag) {
        String file = System.getProperty(ARCHIVE, "");
        return !file.isEmpty() && (flag.equals(AOT_CACHE + file) || flag.equals(SHARED_ARCHIVE + file));
    }

    /** Returns this process's class path with absolute paths, since a child may have another working directory. */
    public static String classPath() {
        return entries().collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Like {@link #classPath}, with directories last. An archive covers only jars, and they must be a prefix of the
     * class path.
     */
    public static String classPathForArchive() {
        return Stream.concat(jars(), entries().filter(JvmFlags::isDirectory))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the class path entries that an archive covers. */
    public static Stream<String> jars() {
        return entries().filter(entry -> !isDirectory(entry));
    }

    private static boolean isDirectory(String entry) {
        return Files.isDirectory(Path.of(entry));
    }

    private static Stream<String> entries() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString());
    }
}
