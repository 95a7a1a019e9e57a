package io.dsfm.check.project;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The tests of a Gradle project.
 *
 * @param directory the project's {@code build} directory
 */
record GradleBuild(Path directory) {

    /** The deepest usual place of an application is {@code build/install/NAME/lib/NAME.jar}. */
    private static final int DEPTH_MAX = 4;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String LIBRARY = "dsfm-test-library ";

    /** Prints URIs, which are ASCII whatever the charset of Gradle's output. */
    private static final String INIT_SCRIPT = """
            allprojects { project ->
                if (project.projectDir == gradle.startParameter.currentDir) {
                    project.tasks.register('dsfmTestLibraries') { task ->
                        def libraries = project.files(project.configurations.testRuntimeClasspath)
                        task.doLast { libraries.each { println 'dsfm-test-library ' + it.toPath().toUri().toASCIIString() } }
                    }
                }
            }
            """;

    /** Returns the build that has produced a jar or a directory of classes. */
    static Optional<GradleBuild> of(Path output) {
        return Stream.iterate(output.normalize().getParent(), Objects::nonNull, Path::getParent)
                .limit(DEPTH_MAX)
                .filter(parent -> parent.endsWith("build") && Files.isDirectory(parent.resolve("classes")))
                .findFirst()
                .map(GradleBuild::new);
    }

    /** Returns the test classes of every language, the test resources, and the libraries that a FaultCheck may need. */
    List<Path> testClassPath(Consumer<String> warnings) throws IOException, InterruptedException {
        List<Path> entries = new ArrayList<>();
        try (Stream<Path> languages = Files.list(directory.resolve("classes"))) {
            languages.sorted().forEach(language -> entries.add(language.resolve("test")));
        }
        entries.add(directory.resolve("resources/test"));
        entries.removeIf(entry -> !Files.isDirectory(entry));
        if (!entries.isEmpty()) {
            try {
                entries.addAll(testLibraries());
            } catch (IOException e) {
                warnings.accept("cannot ask Gradle for the tests' libraries (" + e.getMessage()
                        + "); if the FaultCheck or the mapping needs any, set --test-classpath");
            }
        }
        return entries;
    }

    /** Asks Gradle, since a build leaves no list of them. */
    private List<Path> testLibraries() throws IOException, InterruptedException {
        Path project = Objects.requireNonNull(directory.getParent());
        Path scratch = Files.createDirectories(directory.resolve("tmp/dsfm-check"));
        Path script = Files.writeString(scratch.resolve("init.gradle"), INIT_SCRIPT);
        Path output = scratch.resolve("gradle.log");
        Process gradle = new ProcessBuilder(
                        program(project), "--quiet", "--init-script", script.toString(), "dsfmTestLibraries")
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            gradle.getOutputStream().close();
            if (!gradle.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || gradle.exitValue() != 0) {
                throw new IOException("see " + output);
            }
        } finally {
            gradle.destroy();
        }
        return Files.readAllLines(output, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith(LIBRARY))
                .map(line -> Path.of(URI.create(line.substring(LIBRARY.length()))))
                .filter(entry -> Files.isDirectory(entry) || isJar(entry))
                .toList();
    }

    private static boolean isJar(Path entry) {
        return Files.isRegularFile(entry) && entry.toString().endsWith(".jar");
    }

    /** Prefers the wrapper, which is beside the settings of the root project. */
    private static String program(Path project) {
        Path wrapper = Stream.iterate(project, Objects::nonNull, Path::getParent)
                .filter(root -> Files.exists(root.resolve("settings.gradle"))
                        || Files.exists(root.resolve("settings.gradle.kts")))
                .findFirst()
                .orElse(project)
                .resolve("gradlew");
        return Files.isExecutable(wrapper) ? wrapper.toString() : "gradle";
    }
}
