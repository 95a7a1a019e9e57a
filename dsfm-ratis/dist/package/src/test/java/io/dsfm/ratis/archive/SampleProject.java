package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** A project from {@code dsfm new}, and copies of its jar with changed sources. */
record SampleProject(Path home, Path folder, String name) {

    static SampleProject create(Path home, String sample) throws Exception {
        SampleProject project = new SampleProject(home, home.resolveSibling(sample), sample);
        Run made = project.run(home.getParent(), home + "/bin/dsfm", "new", sample, "--sample", sample);
        assertThat(made.exitCode()).as(made.output()).isZero();
        return project;
    }

    Path jar() {
        return folder.resolve("target/" + name + ".jar");
    }

    /** Creates the installation's CDS archive, which halves the start of each node. */
    void prepare() throws Exception {
        Run prepared = run(folder, home + "/bin/dsfm", "prepare", "--training", "1s");
        assertThat(prepared.exitCode()).as(prepared.output()).isZero();
    }

    Run maven(String... arguments) throws Exception {
        return run(
                folder,
                Stream.concat(Stream.of("mvn", "-B", "-q"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    /** Runs the installation's {@code dsfm check} in the project's folder. */
    Run check(String... options) throws Exception {
        return run(
                folder,
                Stream.concat(Stream.of(home + "/bin/dsfm", "check"), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Runs the project's {@code ./dsfm maelstrom}, with the words of a line and then further ones. */
    Run maelstrom(String line, String... words) throws Exception {
        return run(
                folder,
                Stream.concat(Stream.of(("./dsfm maelstrom " + line).split(" ", -1)), Stream.of(words))
                        .toArray(String[]::new));
    }

    private Run run(Path directory, String... command) throws Exception {
        Map<String, String> environment = Map.of(
                "JAVA_HOME", System.getProperty("java.home"),
                "MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                "DSFM_CACHE", home.resolveSibling("cache").toString());
        return Programs.run(directory, environment, List.of(command));
    }

    /**
     * Returns a copy of the jar, beside it, in which a class has other code.
     *
     * @param edits pairs of a text in the class's source and its replacement
     */
    Path jarWith(String jarName, String className, String... edits) throws IOException {
        Path source = folder.resolve("src/main/java/com/example/" + name + "/" + className + ".java");
        Path changed = Files.copy(jar(), jar().resolveSibling(jarName));
        patch(changed, source, jar() + File.pathSeparator + libraries(), edits);
        return changed;
    }

    /** Returns the class path of a node. */
    String libraries() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return String.join(
                    File.pathSeparator,
                    files.map(Path::toString)
                            .filter(file -> file.endsWith(".jar"))
                            .toList());
        }
    }

    /** Compiles an edited source file into a jar. */
    static void patch(Path jar, Path source, String classPath, String... edits) throws IOException {
        String text = Files.readString(source);
        for (int i = 0; i < edits.length; i += 2) {
            assertThat(text).contains(edits[i]);
            text = text.replace(edits[i], edits[i + 1]);
        }
        Path work = Files.createTempDirectory(jar.getParent().getParent(), "patch");
        Path edited = Files.writeString(work.resolve(source.getFileName()), text);
        Path classes = work.resolve("classes");
        tool("javac", "-g", "-proc:none", "-cp", classPath, "-d", classes.toString(), edited.toString());
        tool("jar", "--update", "--file", jar.toString(), "-C", classes.toString(), ".");
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.out, arguments))
                .as(name + " " + List.of(arguments))
                .isZero();
    }
}
