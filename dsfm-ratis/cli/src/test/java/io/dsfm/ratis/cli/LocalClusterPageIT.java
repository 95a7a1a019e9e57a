package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.NodeCommandLine;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test in docs/guides/local-cluster.md passes, in a JVM without any option but the one that the page names. */
@Tag("extended")
final class LocalClusterPageIT {

    @TempDir
    private Path directory;

    @Test
    @Timeout(240)
    void examplePasses() throws Exception {
        Path classes = PageExamples.compile(directory, UnaryOperator.identity());
        Path said = directory.resolve("said");

        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-D" + NodeCommandLine.NO_WARM_UP + "=true",
                        "-cp",
                        classes + File.pathSeparator + System.getProperty("java.class.path"),
                        SampleTests.class.getName(),
                        "CounterGroupTest"))
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();

        assertThat(process.waitFor()).as(Files.readString(said)).isZero();
    }
}
