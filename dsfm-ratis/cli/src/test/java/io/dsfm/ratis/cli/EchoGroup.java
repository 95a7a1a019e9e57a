package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Three nodes of the application {@code echo}, n1 to n3, as an operator runs them: a configuration and a process each, and
 * commands.
 */
final class EchoGroup {

    static final List<String> NODES = List.of("n1", "n2", "n3");

    private final Path folder;
    private final DsfmProcesses processes;
    private final Map<String, Process> lastStarted = new HashMap<>();

    /**
     * Writes the configurations; nothing runs yet.
     *
     * @param host of a node, which may be the same for all
     * @param more what is added to its file
     */
    EchoGroup(Path folder, DsfmProcesses processes, UnaryOperator<String> host, UnaryOperator<String> more)
            throws IOException {
        this.folder = folder;
        this.processes = processes;
        List<Integer> ports = FreePorts.find(2 * NODES.size());
        StringBuilder members = new StringBuilder("members:\n");
        for (int i = 0; i < NODES.size(); i++) {
            String address = host.apply(NODES.get(i)) + ":";
            members.append("  - {node: %s, raft-address: '%s', client-address: '%s'}%n"
                    .formatted(NODES.get(i), address + ports.get(2 * i), address + ports.get(2 * i + 1)));
        }
        for (String node : NODES) {
            Files.writeString(config(node), """
                    group: echo
                    node: %s
                    data-directory: %s
                    application: echo
                    variants: [plain]
                    timeouts: {election-min: 1s, election-max: 2s}
                    """.formatted(node, data(node)) + members + more.apply(node));
        }
    }

    Path config(String node) {
        return folder.resolve(node + ".yaml");
    }

    Path data(String node) {
        return folder.resolve("data").resolve(node);
    }

    /** Starts a node's process; it need not serve yet. */
    Process start(String node) throws IOException {
        Process process = processes.start(
                Redirect.DISCARD,
                "node",
                "--no-warm-up",
                "--config",
                config(node).toString());
        lastStarted.put(node, process);
        return process;
    }

    /** The last line that a command has printed, which has the configuration of a node. */
    String run(String node, String... command) throws IOException {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--config", config(node).toString(), "--deadline", "60s"));
        return processes.output(all.toArray(String[]::new)).lines().reduce("", (first, last) -> last);
    }

    /** Waits until a node says that it does its part, with a state behind this many inputs. */
    void awaitExecuted(String node, long inputs, String... options) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        String wanted = "\"sequence\" : " + inputs + ",";
        List<String> command = new ArrayList<>(List.of("status", "--self", "--json", "--config=" + config(node)));
        command.addAll(List.of(options));
        while (true) {
            CommandRun status = processes.runInThisJvm(command.toArray(String[]::new));
            if (status.out().contains(wanted)) {
                return;
            }
            assertThat(System.nanoTime() - deadlineNanos)
                    .as("%s in the status of %s: %s%n%s", wanted, node, status, processes.errors(lastStarted.get(node)))
                    .isNegative();
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }
}
