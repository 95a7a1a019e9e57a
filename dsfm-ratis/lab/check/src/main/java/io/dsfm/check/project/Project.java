package io.dsfm.check.project;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.testkit.FaultCheck;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a project's classes are.
 *
 * @param classPath the application, as nodes load it
 * @param testClassPath what only a {@link FaultCheck} or a {@link Mapping} needs
 */
public record Project(List<Path> classPath, List<Path> testClassPath) {

    private static final List<Path> OUTPUT_FOLDERS = List.of(Path.of("target"), Path.of("build/libs"));
    private static final Pattern OTHER_JAR = Pattern.compile("original-.*|.*-(sources|javadoc|tests|plain)\\.jar");

    /**
     * Finds the project.
     *
     * @param jar null for {@code DSFM_CLASSPATH}, or else the jar that the working directory's build has made
     * @param tests in the syntax of {@code java -cp}; empty for the tests of the application's Maven or Gradle build
     */
    public static Project find(@Nullable Path jar, String tests, Consumer<String> warnings)
            throws CommandException, IOException, InterruptedException {
        List<Path> classPath = jar == null ? ApplicationClassPath.ofProcess().entries() : List.of(jar.toAbsolutePath());
        if (classPath.isEmpty()) {
            classPath = List.of(builtJar().toAbsolutePath());
        }
        for (Path entry : classPath) {
            requireClasses(jar == null ? "the application" : "--jar", entry);
        }
        List<Path> testClassPath = new ApplicationClassPath(tests).entries();
        for (Path entry : testClassPath) {
            requireClasses("--test-classpath", entry);
        }
        return new Project(classPath, tests.isEmpty() ? builtTests(classPath.get(0), warnings) : testClassPath);
    }

    private static List<Path> builtTests(Path application, Consumer<String> warnings)
            throws IOException, InterruptedException {
        Path ofMaven = application.resolveSibling("test-classes");
        if (Files.isDirectory(ofMaven)) {
            return List.of(ofMaven);
        }
        Optional<GradleBuild> gradle = GradleBuild.of(application);
        return gradle.isPresent() ? gradle.get().testClassPath(warnings) : List.of();
    }

    /** Returns the warning for a project without a {@link FaultCheck}. */
    public String missingCheck() {
        return "found no FaultCheck for this application in " + searchedPaths()
                + ", so no invariants are checked; if you have one, compile it with 'mvn package' or 'gradle testClasses', or set --test-classpath";
    }

    /** Returns where the user's own classes are, without the libraries. */
    List<Path> searchedPaths() {
        return Stream.concat(Stream.of(classPath.get(0)), testClassPath.stream().filter(Files::isDirectory))
                .toList();
    }

    private static Path builtJar() throws CommandException, IOException {
        List<Path> jars = new ArrayList<>();
        for (Path folder : OUTPUT_FOLDERS) {
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.list(folder)) {
                    files.filter(Project::isApplicationJar).sorted().forEach(jars::add);
                }
            }
        }
        if (jars.isEmpty()) {
            throw CommandException.usage(
                    "no jar in target/ or build/libs/; run 'mvn package' or 'gradle build' in your project's folder, or set --jar");
        }
        if (jars.size() > 1) {
            throw CommandException.usage("the project has several jars; set --jar to one of " + jars);
        }
        return jars.get(0);
    }

    private static boolean isApplicationJar(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".jar") && !OTHER_JAR.matcher(name).matches();
    }

    /** Needed because a class loader silently skips what it cannot read. */
    static void requireClasses(String what, Path entry) throws CommandException {
        if (Files.isDirectory(entry)) {
            return;
        }
        try {
            new JarFile(entry.toFile()).close();
        } catch (IOException e) {
            String found = Files.exists(entry) ? "is not a jar" : "does not exist";
            throw CommandException.usage(
                    what + " has '" + entry + "', which " + found + "; accepted: a jar or a directory of classes", e);
        }
    }

    /** Returns why the check may not test what the user has in mind. */
    public List<String> warnings() throws IOException {
        Path jar = classPath.get(0);
        Path sources = GradleBuild.of(jar)
                .map(gradle -> gradle.directory().resolveSibling("src/main"))
                .orElse(jar.resolveSibling("../src/main").normalize());
        if (!Files.isRegularFile(jar) || !Files.isDirectory(sources)) {
            return List.of();
        }
        FileTime built = Files.getLastModifiedTime(jar);
        for (Path source : FileTree.files(sources)) {
            if (Files.getLastModifiedTime(source).compareTo(built) > 0) {
                return List.of(
                        source + " is newer than " + jar.getFileName() + "; rebuild the jar to check the change");
            }
        }
        return List.of();
    }

    /** Joins paths in the syntax of {@code java -cp}. */
    public static String join(List<Path> entries) {
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
