package io.dsfm.ratis.faults.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.dsfm.ratis.harness.agent.SyncAgent;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a {@link Campaign} in another JVM, which gets the disk agent and this one's {@code dsfm.*} properties. If none selects the
 * seeds, it runs the sample for CI. It has a tag of its own, because it takes the whole machine.
 */
@Tag("slow")
@Tag("random")
final class RandomFaultsTest {

    /** The sample has the first seeds, and takes about three minutes on two cores. */
    private static final int SAMPLE_SEEDS = 60;

    @Test
    void groupsKeepTheirPromisesUnderRandomFaults(@TempDir Path directory) throws Exception {
        Process campaign =
                new ProcessBuilder(command(directory)).redirectErrorStream(true).start();
        List<String> failures = new ArrayList<>();
        try (BufferedReader output = campaign.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                System.out.println(line);
                if (!line.startsWith("progress: ")) {
                    failures.add("  " + line);
                }
            }
            int exitCode = campaign.waitFor();

            assumeFalse(exitCode == Campaign.UNDECIDED, "the machine is too busy for a verdict");
            assertThat(exitCode)
                    .as("the exit code after%n%s", String.join("\n", failures))
                    .isZero();
        } finally {
            campaign.destroyForcibly().waitFor();
        }
    }

    private static List<String> command(Path directory) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmn400m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-javaagent:" + SyncAgent.writeJar(directory.resolve("agent.jar")) + "=" + directory.resolve("syncs"),
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path")));
        if (System.getProperty("dsfm.seconds") == null && System.getProperty("dsfm.seeds") == null) {
            String seeds = IntStream.rangeClosed(1, SAMPLE_SEEDS)
                    .mapToObj(String::valueOf)
                    .collect(Collectors.joining(","));
            command.add("-Ddsfm.seeds=" + seeds);
        }
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("dsfm."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        Path logs = Path.of("target", "random-faults").toAbsolutePath();
        command.addAll(List.of(Campaign.class.getName(), directory.toString(), logs.toString()));
        return command;
    }
}
