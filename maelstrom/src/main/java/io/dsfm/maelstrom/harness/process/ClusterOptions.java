package io.dsfm.maelstrom.harness.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The node processes of one run.
 *
 * @param command starts a node; must {@code exec} it, so that signals reach the node itself
 * @param environment extra environment variables for every node
 * @param directory the run directory, which receives a log per node and a {@code data/<node>} directory per node
 * @param startTimeout how long a node may take to answer {@code init}
 * @param hasAgent whether to attach the Java agent that records fsyncs and injects disk faults
 */
public record ClusterOptions(
        List<String> command,
        List<String> nodes,
        Map<String, String> environment,
        Path directory,
        Duration startTimeout,
        boolean hasAgent) {

    public ClusterOptions {
        command = List.copyOf(command);
        nodes = List.copyOf(nodes);
        environment = Map.copyOf(environment);
    }

    Path dataDirectory(String node) {
        return directory.resolve("data").resolve(node);
    }

    /** The file in which a node's agent records fsyncs. */
    Path syncJournal(String node) {
        return directory.resolve(node + ".syncs");
    }

    /** The file that collects a node's standard error. */
    Path log(String node) {
        return directory.resolve(node + ".log");
    }
}
