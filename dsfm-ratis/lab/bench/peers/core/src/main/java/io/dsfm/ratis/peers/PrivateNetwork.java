package io.dsfm.ratis.peers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The network that {@code network/isolate.sh} builds around the benchmark. Each node has its own namespace, so all its
 * traffic to other nodes passes the {@link DelayLine}, whichever protocol and ports it uses.
 */
final class PrivateNetwork {

    /** The option of the setups that run in this network. */
    static final String OPTION = "privateNetwork";

    static final String CLIENT_HOST = "10.0.0.1";
    static final String DELAY_DEVICE = "line";

    private PrivateNetwork() {}

    /** Holds the nodes' namespaces and the delay line's program. */
    static Path directory() {
        return Path.of(System.getProperty("bench.network.directory", ""));
    }

    static String host(int node) {
        return "10.0." + (node + 1) + ".2";
    }

    /** Drops all packets from and to the node, without an error to their senders. */
    static void unplug(int node) throws IOException, InterruptedException {
        changeBlackHole("add", node);
    }

    static void plugIn(int node) throws IOException, InterruptedException {
        changeBlackHole("delete", node);
    }

    /** The rule precedes the lookup of local addresses, so the node drops what arrives, and sends nothing. */
    private static void changeBlackHole(String action, int node) throws IOException, InterruptedException {
        ProcessBuilder ip = new ProcessBuilder("ip", "rule", action, "priority", "1", "blackhole");
        if (onNode(node, ip).inheritIO().start().waitFor() != 0) {
            throw new IOException("cannot change a route: command=" + ip.command());
        }
    }

    /** Makes the process run in the node's namespace. Its process id stays that of the command. */
    static ProcessBuilder onNode(int node, ProcessBuilder process) {
        List<String> command =
                new ArrayList<>(List.of("nsenter", "--net=" + directory().resolve("node" + node)));
        command.addAll(process.command());
        return process.command(command);
    }
}
