package io.dsfm.check.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A subproject in Gradle's layout, with a script in place of the wrapper. */
final class GradleBuildTest {

    @TempDir
    private Path root;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void findsTheTestsOfEveryLanguageWithTheirResourcesAndLibraries() throws Exception {
        List<Path> outputs =
                List.of(output("classes/java/test"), output("classes/kotlin/test"), output("resources/test"));
        Path library = emptyJar(root.resolve("a library.jar"));

        Project project = find("echo noise; echo 'dsfm-test-library " + library.toUri() + "'");

        assertThat(project.testClassPath())
                .containsAll(outputs)
                .endsWith(library)
                .hasSize(4);
        assertThat(warnings).isEmpty();
    }

    @Test
    void keepsTheTestClassesAndWarnsIfGradleFails() throws Exception {
        Path classes = output("classes/java/test");

        assertThat(find("exit 1").testClassPath()).containsExactly(classes);
        assertThat(warnings).singleElement().asString().contains("gradle.log", "--test-classpath");
    }

    @Test
    void saysHowToCompileMissingTests() throws Exception {
        assertThat(find("exit 1").missingCheck()).contains("no FaultCheck", "app.jar", "gradle testClasses");
        assertThat(warnings).isEmpty();
    }

    private Project find(String wrapper) throws Exception {
        output("classes/java/main");
        Files.createFile(root.resolve("settings.gradle.kts"));
        Path script = Files.writeString(root.resolve("gradlew"), "#!/bin/sh\n" + wrapper + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return Project.find(emptyJar(output("libs").resolve("app.jar")), "", warnings::add);
    }

    private Path output(String name) throws IOException {
        return Files.createDirectories(root.resolve("app/build").resolve(name));
    }

    private static Path emptyJar(Path file) throws IOException {
        new JarOutputStream(Files.newOutputStream(file)).close();
        return file;
    }
}
