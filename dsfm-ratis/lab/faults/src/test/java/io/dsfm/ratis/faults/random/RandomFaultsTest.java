package io.dsfm.ratis.faults.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.harness.agent.SyncAgent;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link Campaign} in another JVM, which gets the disk agent and this one's {@code dsfm.*} properties. If none selects the
 * seeds, it runs a service and a state machine without faults. */
@Tag("slow")
@Tag("extended")
final class RandomFaultsTest {

    @Test
    void groupsKeepTheirPromisesUnderRandomFaults(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-javaagent:" + SyncAgent.writeJar(directory.resolve("agent.jar")) + "=" + directory.resolve("syncs"),
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path")));
        if (System.getProperty("dsfm.seconds") == null && System.getProperty("dsfm.seeds") == null) {
            command.addAll(List.of("-Ddsfm.seeds=3,4", "-Ddsfm.steps=0"));
        }
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("dsfm."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        Path logs = Path.of("target", "random-faults").toAbsolutePath();
        command.addAll(List.of(Campaign.class.getName(), directory.toString(), logs.toString()));

        Process campaign = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<String> failures = new ArrayList<>();
        try (BufferedReader output = campaign.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                System.out.println(line);
                if (!line.startsWith("progress: ")) {
                    failures.add("  " + line);
                }
            }
            assertThat(campaign.waitFor())
                    .as("the exit code after%n%s", String.join("\n", failures))
                    .isZero();
        } finally {
            campaign.destroyForcibly().waitFor();
        }
    }
}
