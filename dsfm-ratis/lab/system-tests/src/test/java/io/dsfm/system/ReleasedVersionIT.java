package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dsfm.demo.SharedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever a released version had goes on working: its public classes and options, and the data that its nodes have stored.
 * The checks lie beside the project; without them the test is skipped.
 */
final class ReleasedVersionIT {

    @ParameterizedTest
    @ValueSource(strings = {"api/check.sh", "check.sh"})
    @Timeout(900)
    void goesOnWorking(String check) throws Exception {
        Path script = SharedData.released().resolve(check);
        assumeThat(script)
                .as("no %s; -D%s=FOLDER names another place", script, SharedData.PROPERTY)
                .isRegularFile();
        Path project = Path.of("../../..").toAbsolutePath().normalize();
        Path said = Files.createTempFile("released", ".txt");
        try {
            ProcessBuilder command = new ProcessBuilder("bash", script.toString(), project.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile());
            // The nodes exit before the optimizing compiler pays off.
            command.environment().putIfAbsent("DSFM_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
            Process process = command.start();
            assertThat(process.waitFor()).as(() -> check + ": " + read(said)).isZero();
        } finally {
            Files.delete(said);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
