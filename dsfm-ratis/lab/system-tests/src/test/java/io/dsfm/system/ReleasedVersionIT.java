package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dsfm.demo.SharedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the external checks of the released versions, if they are beside the checkout. They are independent of the repository's
 * own checks, {@link PublicApiTest} and {@link StoredDataIT}, and have larger data.
 */
@Tag("compatibility")
@Timeout(900)
final class ReleasedVersionIT {

    @Test
    void keepsItsClassesAndOptions() throws Exception {
        check("api/check.sh", Path.of("../../..").toAbsolutePath().normalize());
    }

    /**
     * This check needs only a checkout's launcher and libraries. It starts about a hundred JVMs, so it gets the launcher with a
     * CDS archive.
     */
    @Test
    @Tag("extended")
    void opensItsData(@TempDir Path checkout) throws Exception {
        Installation.linkInto(checkout);
        Path target = Files.createDirectories(checkout.resolve("dsfm-ratis/dist/package/target"));
        Files.createSymbolicLink(target.resolve("lib"), Workspace.LIB);

        check("check.sh", checkout);
    }

    private static void check(String check, Path project) throws Exception {
        Path script = SharedData.released().resolve(check);
        assumeThat(script)
                .as("no %s; -D%s=FOLDER names another place", script, SharedData.PROPERTY)
                .isRegularFile();
        Path said = Files.createTempFile("released", ".txt");
        try {
            ProcessBuilder command = new ProcessBuilder("bash", script.toString(), project.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile());
            // The nodes exit before the optimizing compiler pays off.
            command.environment().putIfAbsent("DSFM_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
            command.environment().put("DSFM_CACHE", Installation.CACHE);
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
