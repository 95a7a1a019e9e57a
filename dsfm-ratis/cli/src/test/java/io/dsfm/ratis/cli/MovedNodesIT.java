package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes that come back at other addresses under their old names, as pods in Kubernetes do. The processes look names up in a
 * file, and the addresses are this machine's own.
 */
@Timeout(300)
@Tag("extended")
final class MovedNodesIT {

    @TempDir
    private Path folder;

    private final Map<String, String> addresses = new HashMap<>();

    private void move(String node, String address) throws IOException {
        addresses.put(node + ".test", address);
        Files.writeString(
                folder.resolve("hosts"),
                addresses.entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
                        .collect(Collectors.joining()));
    }

    @Test
    void theOthersAndAClientFindEachNodeAnewUntilAllHaveMoved() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "this machine has only one address of its own");
        for (String node : EchoGroup.NODES) {
            move(node, "127.0.1." + node.charAt(1));
        }
        try (DsfmProcesses processes = new DsfmProcesses(folder, "-Djdk.net.hosts.file=" + folder.resolve("hosts"))) {
            EchoGroup group = new EchoGroup(folder, processes, node -> node + ".test", node -> "");
            Map<String, Process> running = new HashMap<>();
            for (String node : EchoGroup.NODES) {
                running.put(node, group.start(node));
            }
            Process client = processes.start(
                    "submit",
                    "-",
                    "--deadline",
                    "60s",
                    "--config",
                    group.config("n1").toString());
            try (Writer lines = client.outputWriter();
                    BufferedReader results = client.inputReader()) {
                assertThat(submit("before", lines, results)).isEqualTo("1\tbefore");

                for (String node : EchoGroup.NODES) {
                    running.get(node).destroy();
                    assertThat(DsfmProcesses.exitCode(running.get(node))).isZero();
                    move(node, "127.0.2." + node.charAt(1));
                    group.start(node);
                    // This JVM does not read the hosts file.
                    group.awaitExecuted(node, 1, "--set=listen=" + addresses.get(node + ".test"));
                }

                assertThat(submit("after", lines, results))
                        .as(processes.errors(client))
                        .isEqualTo("2\tafter");
            }
            assertThat(DsfmProcesses.exitCode(client)).isZero();
        }
    }

    private static String submit(String input, Writer lines, BufferedReader results) throws IOException {
        lines.write(input + "\n");
        lines.flush();
        return results.readLine();
    }
}
