package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

/**
 * A directory in which a test builds and runs an application, as its author would. The system tests use it for programs
 * that run beside the test, whose output they wait for.
 */
record Workspace(Path directory) {

    static final Path LIB = Path.of("../../dist/package/target/lib").toAbsolutePath();

    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(6);

    /** A running program, whose output goes to a file. */
    record Program(Process process, Path log) implements AutoCloseable {

        String output() throws IOException {
            return new String(Files.readAllBytes(log), UTF_8);
        }

        /** Waits until the output has {@code text} at least {@code times} times. */
        void await(String text, int times) throws IOException, InterruptedException {
            long start = System.nanoTime();
            while (count(text) < times) {
                assertThat(process.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - start > PATIENCE_NANOS)
                        .as("gave up waiting for '%s' in: %s", text, output())
                        .isFalse();
            }
        }

        long count(String text) throws IOException {
            return output().lines().filter(line -> line.contains(text)).count();
        }

        /** Waits for a successful exit, and returns the output. */
        String finish() throws IOException, InterruptedException {
            try {
                assertThat(process.waitFor(PATIENCE_NANOS, TimeUnit.NANOSECONDS))
                        .as(output())
                        .isTrue();
                assertThat(process.exitValue()).as(output()).isZero();
                return output();
            } finally {
                close();
            }
        }

        @Override
        public void close() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    /** Returns an older version of a library, which the build has copied. */
    static Path older(String artifact) {
        return Path.of("target/older", artifact + ".jar").toAbsolutePath();
    }

    static String path(Path... entries) {
        return Stream.of(entries).map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    static List<Path> jars(Path directory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern + "\\.jar"))
                    .map(Path::toAbsolutePath)
                    .toList();
        }
    }

    static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    static int freePort() {
        return FreePorts.find(1).get(0);
    }

    Path write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /** Compiles sources into the directory {@code classes}, and returns that directory. */
    Path compile(String pathOption, String path, Path... sources) {
        Path classes = directory.resolve("classes");
        List<String> arguments =
                new ArrayList<>(List.of("--release", "17", "-proc:none", "-d", classes.toString(), pathOption, path));
        Stream.of(sources).map(Path::toString).forEach(arguments::add);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classes;
    }

    /**
     * Writes a jar with an unloadable copy of each class of DSFM's libraries. It stands for every incompatible version at
     * once: DSFM fails if it takes a single class from it.
     *
     * @param except a pattern for the names of jars to leave out
     */
    Path incompatibleLibraries(String except) throws IOException {
        Set<String> classes = new TreeSet<>();
        for (Path jar : jars(LIB, "(?!dsfm-|sample-|jspecify|ratis-thirdparty|" + except + ").*")) {
            classes.addAll(entries(jar));
        }
        classes.removeIf(name -> !name.endsWith(".class") || name.endsWith("module-info.class"));
        Path jar = directory.resolve("incompatible.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (String name : classes) {
                out.putNextEntry(new ZipEntry(name));
            }
        }
        return jar;
    }

    Program start(Map<String, String> environment, String... command) throws IOException {
        Path log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("DSFM_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        return new Program(builder.start(), log);
    }

    /** Runs {@code java} to its successful end, and returns the output. */
    String java(String... arguments) throws IOException, InterruptedException {
        Stream<String> java = Stream.of(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1");
        return start(Map.of(), Stream.concat(java, Stream.of(arguments)).toArray(String[]::new))
                .finish();
    }
}
