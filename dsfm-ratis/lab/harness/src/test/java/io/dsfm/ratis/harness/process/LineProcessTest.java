package io.dsfm.ratis.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LineProcessTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    @Test
    void skipsOtherLinesAndStopsAtTheEndOfInput() throws Exception {
        LineProcess process = start("echo warning >&2; exec cat");
        process.send("noise");
        process.send("state 7");

        assertThat(process.awaitLine("state ", TIMEOUT)).isEqualTo("7");
        assertThat(process.stop(TIMEOUT)).isTrue();
        assertThat(directory.resolve("log")).hasContent("warning");
    }

    @Test
    void reportsAnExitAfterTheRemainingOutput() throws Exception {
        LineProcess process = start("echo ready; exit 3");

        assertThat(process.awaitLine("ready", TIMEOUT)).isEmpty();
        assertThatThrownBy(() -> process.awaitLine("ready", TIMEOUT)).hasMessageContaining("exit status 3");
    }

    @Test
    void reportsTheErrorsOfTheProcessThatExited() throws Exception {
        Files.writeString(directory.resolve("log"), "1 ERROR of an earlier process\n");
        LineProcess process = start("echo '2 INFO started' >&2; echo '3 ERROR the reason' >&2; exit 1");

        assertThatThrownBy(() -> process.awaitLine("ready", TIMEOUT))
                .hasMessageEndingWith("exit status 1; 3 ERROR the reason");
    }

    @Test
    void killsASuspendedProcessThatCannotStop() throws Exception {
        LineProcess process = start("exec cat");
        process.process().suspend();

        assertThat(process.stop(Duration.ofMillis(50))).isFalse();
        assertThat(process.process().exitStatus()).isEqualTo(137);
    }

    private LineProcess start(String script) throws IOException {
        return LineProcess.start("child", new ProcessBuilder("sh", "-c", script), directory.resolve("log"));
    }
}
