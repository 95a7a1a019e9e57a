package io.dsfm.ratis.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the tests. For each {@link Bug}, it compiles the changed source file, runs the named test against it in another
 * JVM, and expects that test to fail for the right reason. {@code -Ddsfm.bugs=NAME,NAME} selects bugs.
 */
final class InjectedBugsTest {

    private static final String CLASS_PATH = System.getProperty("java.class.path");
    /** Scheduling decides whether a run meets a bug. Only a miss costs another attempt. */
    private static final int ATTEMPTS = 6;

    @TempDir
    private Path directory;

    static Stream<Bug> bugs() throws IOException {
        List<Bug> all = Bug.readAll();
        String selected = System.getProperty("dsfm.bugs", "");
        if (selected.isEmpty()) {
            return all.stream();
        }
        return Stream.of(selected.split(",", -1))
                .map(name -> all.stream()
                        .filter(bug -> bug.name().equals(name))
                        .findFirst()
                        .orElseThrow(
                                () -> new IllegalArgumentException("no such bug: '" + name + "', accepted: " + all)));
    }

    /** Keeps the list in step with the product between the long runs. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void theProductStillHasTheLineToChange(Bug bug) throws IOException {
        for (Bug.Change change : bug.changes()) {
            assertThat(change.apply()).isNotEqualTo(Files.readString(change.source()));
        }
    }

    @Tag("slow")
    @Tag("extended")
    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void aTestCatches(Bug bug) throws Exception {
        for (Bug.Change change : bug.changes()) {
            Path source = Files.writeString(directory.resolve(change.source().getFileName()), change.apply());
            String[] arguments = {"-proc:none", "-g", "-cp", CLASS_PATH, "-d", directory.toString(), source.toString()};
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .as("the compiler's exit code")
                    .isZero();
        }

        Pattern symptom = Pattern.compile(bug.symptom());
        String failure = "";
        for (int attempt = 0; attempt < ATTEMPTS && !symptom.matcher(failure).find(); attempt++) {
            if (attempt > 0) {
                System.out.println("progress: " + bug + " was missed; trying again. The failure was: " + failure);
            }
            failure = failureOf(bug);
        }

        assertThat(failure)
                .as("the failure of %s with the bug %s", bug.test(), bug)
                .containsPattern(symptom);
        System.out.println("progress: " + bug + " is caught by " + bug.test() + ": " + bug.symptom());
    }

    /** Empty if the test passes. */
    private String failureOf(Bug bug) throws Exception {
        Path failure = directory.resolve("failure.txt");
        Files.deleteIfExists(failure);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                directory + File.pathSeparator + CLASS_PATH));
        command.addAll(bug.options());
        command.addAll(List.of(OneTest.class.getName(), bug.test(), failure.toString()));
        Path log = directory.resolve("test.log");
        Process test = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(test.waitFor(5, TimeUnit.MINUTES))
                    .as("the test has ended")
                    .isTrue();
        } finally {
            test.destroyForcibly().waitFor();
        }
        assertThat(failure)
                .as("the verdict of a JVM that printed: %s", Files.readString(log))
                .exists();
        return Files.readString(failure);
    }
}
