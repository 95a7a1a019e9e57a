package io.dsfm.ratis.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class MemoryWatchdogTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void impossibleAllocationsLeaveTheProcessAlive(String option) throws Exception {
        assertThat(run("huge", option, 0)).doesNotContain("OutOfMemoryError");
    }

    @ParameterizedTest
    @CsvSource({
        "small, -XX:+UseG1GC",
        "arrays, -XX:+UseG1GC",
        "arrays, -XX:+UseG1GC -XX:G1HeapRegionSize=4m", // a quarter of each region stays unused
        "dropped, -XX:+UseG1GC",
        "huge-then-small, -XX:+UseG1GC",
        "uncaught, -XX:+UseG1GC",
        "uncaught-in-linkage, -XX:+UseG1GC",
        "arrays, -XX:+UseSerialGC",
        "classes, -XX:MaxMetaspaceSize=8m"
    })
    void exhaustedMemoryEndsTheProcess(String way, String option) throws Exception {
        assertThat(run(way, option, 134)).containsOnlyOnce("dsfm node: out of memory (java.lang.OutOfMemoryError)");
    }

    /** Runs {@link MemoryHog}, checks its exit status and returns its output. */
    private String run(String way, String options, int exitStatus) throws Exception {
        Path output = folder.resolve("output");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options.split(" ")));
        command.addAll(
                List.of("-Xmx48m", "-cp", System.getProperty("java.class.path"), MemoryHog.class.getName(), way));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            String text = Files.readString(output);
            assertThat(process.exitValue()).as(text).isEqualTo(exitStatus);
            return text;
        } finally {
            process.destroyForcibly();
        }
    }
}
