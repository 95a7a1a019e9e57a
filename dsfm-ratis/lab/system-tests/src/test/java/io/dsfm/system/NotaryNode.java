package io.dsfm.system;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Status;
import io.dsfm.system.MachineNetwork.Port;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** A node of {@link ApplicationsIT} with its own build of the application. The launcher runs it and its commands. */
final class NotaryNode {

    enum Loading {
        CLASS_PATH,
        JAR
    }

    private static final String GROUP = "notary";
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    /** The election timeouts keep an isolated leader in office while it takes an input. A failover does not wait for them. */
    private static final String CONFIG = """
            group: %s
            node: %s
            data-directory: data
            application: notary
            variants: [%s]
            members: [%s]
            listen: {host: 127.0.0.1, tunnels: off}
            timeouts: {election-min: 3s, election-max: 5s}
            arbiter: {digest-interval: 1, stall: 1m}
            """;

    private final String name;
    private final Workspace workspace;
    private final Port raftPort;
    private final HostPort clientAddress = new HostPort("127.0.0.1", Workspace.freePort());
    private final Map<String, String> environment = new HashMap<>(Installation.ENVIRONMENT);
    private Program process;

    NotaryNode(String name, Path parent) throws IOException, InterruptedException {
        this.name = name;
        workspace = new Workspace(Files.createDirectory(parent.resolve(name)));
        raftPort = new Port(GROUP, name, true, Workspace.freePort());
        environment.merge("DSFM_JAVA_OPTS", " -XX:MetaspaceSize=128m", String::concat); // saves full collections
        Installation.linkInto(workspace.directory());
    }

    String name() {
        return name;
    }

    Workspace workspace() {
        return workspace;
    }

    Port raftPort() {
        return raftPort;
    }

    HostPort clientAddress() {
        return clientAddress;
    }

    /** The latest process. Each has its own log. */
    Program process() {
        return process;
    }

    /** Writes {@code node.yaml}. */
    void configure(NotaryBuild build, Loading loading, List<String> variants, List<NotaryNode> group)
            throws IOException {
        if (loading == Loading.CLASS_PATH) {
            environment.put("DSFM_CLASSPATH", build.classPath());
        }
        String jar = loading == Loading.JAR ? ", jar: '" + build.bundle() + "'" : "";
        String instances = variants.stream()
                .map(variant -> "{variant: " + variant + jar + "}")
                .collect(joining(", "));
        String members = group.stream().map(NotaryNode::member).collect(joining(", "));
        workspace.write("node.yaml", CONFIG.formatted(GROUP, name, instances, members));
    }

    private String member() {
        return "{node: %s, raft-address: '%s:%d', client-address: '%s'}"
                .formatted(name, MachineNetwork.HOST, raftPort.number(), clientAddress);
    }

    /** Starts the node without waiting for it. */
    void start(MachineNetwork network) throws IOException {
        workspace.write("hosts", network.hostsFile(name));
        Map<String, String> relayed = new HashMap<>(environment);
        relayed.merge("DSFM_JAVA_OPTS", " -Djdk.net.hosts.file=hosts", String::concat);
        network.setUp(name, true);
        process = workspace.start(relayed, "./dsfm", "node", "--no-warm-up", "--config", "node.yaml");
    }

    /** Sends SIGKILL, waits for the exit, and prints the log to the test's output. */
    void kill(MachineNetwork network) throws IOException {
        network.setUp(name, false);
        if (process != null) {
            process.close();
            System.out.println("The log of " + name + ":\n" + process.output());
        }
    }

    /** Starts a command with the node's build. Spaces separate its arguments. */
    Program command(String line) throws IOException {
        return workspace.start(environment, ("./dsfm " + line).split(" "));
    }

    <T> T ask(Function<NodeClient, CompletableFuture<T>> request) {
        try (NodeClient client = NodeClient.connect(clientAddress, GROUP, REQUEST_TIMEOUT)) {
            return request.apply(client).join();
        }
    }

    /** Returns an empty status while the node starts. Fails if the node has exited, or has quarantined an instance. */
    Status status() throws IOException {
        assertThat(process.process().isAlive())
                .as("%s is running: %s", name, process.output())
                .isTrue();
        try {
            Status status = ask(NodeClient::glance);
            assertThat(status.getInstancesList())
                    .as("%s has had no quarantine: %s", name, process.output())
                    .allMatch(instance -> instance.getQuarantines() == 0);
            return status;
        } catch (GroupClientException | CompletionException e) {
            return Status.getDefaultInstance();
        }
    }
}
