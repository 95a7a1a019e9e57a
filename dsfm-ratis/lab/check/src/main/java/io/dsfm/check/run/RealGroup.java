package io.dsfm.check.run;

import io.dsfm.check.observed.JvmDefaults;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Build;
import io.dsfm.check.project.Project;
import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.agent.SyncAgent;
import io.dsfm.ratis.harness.fault.FaultyGroup;
import io.dsfm.ratis.harness.fault.NodeDisk;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Three node processes that run the application, and reach each other through {@link Links}. Each has its own {@link JvmDefaults}.
 *
 * <p>Threading: one thread.
 */
final class RealGroup implements FaultyGroup, AutoCloseable {

    /** Relative to a node's working directory, like the journal. The agent's syntax cannot quote a path. */
    private static final String AGENT = "sync-agent.jar";

    private static final String SYNC_JOURNAL = "syncs";
    private static final int SNAPSHOTS_KEPT_MAX = 100;
    private static final int INSTANCES_MAX = 8;
    private static final int TRANSFER_ATTEMPTS = 3;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    /**
     * A leader without a quorum steps down after its maximum election timeout. With the default, it has often done so before
     * the other nodes release their first result, and then no read can be stale. The other nodes keep the default, so that
     * they detect a silent leader within a fault's duration.
     */
    private static final Duration PATIENT_ELECTION_MAX = Duration.ofSeconds(3);

    private final LocalCluster cluster;
    private final Links links;
    private final Executor background = task -> Daemons.start("check-request", task);
    private final List<CompletableFuture<Void>> snapshots = new ArrayList<>();
    private final List<Process> resumers = new ArrayList<>();

    private RealGroup(LocalCluster cluster, Links links) {
        this.cluster = cluster;
        this.links = links;
    }

    static RealGroup start(Application application, CallerTokens tokens, Links links, Path directory)
            throws CommandException, IOException {
        Build build = application.initial();
        if (build.variants().size() > INSTANCES_MAX) {
            throw CommandException.usage(
                    "a node runs at most " + INSTANCES_MAX + " variants; set --variants to some of " + build.names());
        }
        SyncAgent.writeJar(directory.resolve(AGENT));
        ClusterOptions options = ClusterOptions.of(build.first().application(), directory, layout(build))
                .withFlags(flags(build))
                .withConfiguration(config -> configure(config, application, tokens, links));
        try {
            return new RealGroup(
                    LocalCluster.start(
                            options,
                            WarmUpMode.NEVER,
                            node -> JvmDefaults.OF_NODES
                                    .get(Schedule.NODES.indexOf(node))
                                    .flags()),
                    links);
        } catch (ClusterException e) {
            throw CommandException.failed("the nodes did not start: " + e.getMessage(), e);
        }
    }

    /** Another variant beside an on-disk one may keep its node from taking checkpoints, so the last node then runs no other. */
    private static List<List<String>> layout(Build build) {
        List<List<String>> layout = new ArrayList<>(Collections.nCopies(Schedule.NODES.size(), build.names()));
        List<String> onDisk = build.variants().stream()
                .filter(Variants::isOnDisk)
                .map(StateMachineProvider::variant)
                .toList();
        if (!onDisk.isEmpty()) {
            layout.set(layout.size() - 1, onDisk);
        }
        return layout;
    }

    private static List<String> flags(Build build) {
        List<String> flags = new ArrayList<>();
        // A local cluster passes on all of DSFM_JAVA_OPTS but the size of the heap.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-Xmx"))
                .forEach(flags::add);
        flags.add("-javaagent:../" + AGENT + "=" + SYNC_JOURNAL);
        flags.add("-D" + ApplicationClassPath.PROPERTY + "=" + Project.join(build.classPath()));
        flags.addAll(List.of("-cp", nodeClassPath()));
        return flags;
    }

    /** Returns this process's class path without the folders that the launcher adds only for some commands. */
    private static String nodeClassPath() {
        List<Path> extras = List.of(Path.of("lib", "lab"), Path.of("lib", "api"));
        return Project.join(Stream.of(JvmFlags.classPath().split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(entry -> extras.stream().noneMatch(entry.resolveSibling("")::endsWith))
                .toList());
    }

    private static NodeConfig configure(NodeConfig given, Application application, CallerTokens tokens, Links links) {
        links.locate(given.self());
        List<NodeConfig.Member> members = given.members().stream()
                .map(member ->
                        new NodeConfig.Member(member.node(), links.raftAddress(member.node()), member.clientAddress()))
                .toList();
        boolean allowsTunnels = false; // a client would get around a partition
        Network network = new Network(given.self().raftAddress(), null, null, allowsTunnels, Map.of())
                .withDeploy(application.earlier() != null);
        NodeConfig.Snapshots usual = given.snapshots();
        return new NodeConfig(
                        given.group(),
                        given.node(),
                        given.dataDirectory(),
                        members,
                        given.application(),
                        given.variants(),
                        given.release(),
                        given.arbiter(),
                        timeouts(given),
                        limits(given.limits(), application),
                        new NodeConfig.Snapshots(
                                usual.everyEntries(), usual.everyBytes(), SNAPSHOTS_KEPT_MAX, usual.segmentBytes()),
                        given.sessions())
                .with(tokens.configure(network));
    }

    private static NodeConfig.Timeouts timeouts(NodeConfig given) {
        NodeConfig.Timeouts usual = given.timeouts();
        return given.node().equals(Schedule.PATIENT_NODE)
                ? usual.withElection(usual.electionMin(), PATIENT_ELECTION_MAX)
                : usual;
    }

    private static NodeConfig.Limits limits(NodeConfig.Limits usual, Application application) {
        int requiredBytes = Math.max(
                application.initial().first().requiredOutputBytes(),
                application.current().first().requiredOutputBytes());
        return new NodeConfig.Limits(
                usual.inputBytes(),
                Math.max(usual.outputBytes(), requiredBytes),
                usual.entryBytes(),
                usual.entryInputs(),
                usual.entriesInFlight(),
                usual.pendingInputs(),
                usual.queuedInputs(),
                usual.connections(),
                usual.connectionBytes());
    }

    LocalCluster cluster() {
        return cluster;
    }

    List<Path> dataDirectories() {
        return cluster.nodes().stream()
                .map(node -> node.config().dataDirectory())
                .toList();
    }

    /** A node deletes the log before its oldest snapshot, so a snapshot of the initial state keeps all of it. */
    void keepWholeLog(GroupWatch watch) {
        for (NodeProcess node : cluster.nodes()) {
            if (!watch.poll()) {
                return; // a halted group would let each request time out
            }
            try {
                snapshot(node);
            } catch (GroupClientException | CompletionException e) {
                watch.report(node.id() + " cannot take a snapshot of the initial state: " + e.getMessage());
            }
        }
    }

    private static void snapshot(NodeProcess node) {
        try (NodeClient client = connect(node, REQUEST_TIMEOUT)) {
            client.snapshot().join();
        }
    }

    /** Asks for a snapshot without waiting. A fault may interrupt it, and the node's status shows any other failure. */
    void beginSnapshot(String node) {
        snapshots.add(CompletableFuture.runAsync(() -> snapshot(cluster.node(node)), background)
                .exceptionally(failure -> null));
    }

    void awaitSnapshots() {
        snapshots.forEach(CompletableFuture::join);
        snapshots.clear();
    }

    /** Kills a node, and starts it again without its data. */
    void replaceDisk(String node) throws IOException {
        kill(List.of(node));
        cluster.node(node).deleteData();
        restart(List.of(node));
    }

    /** Tries to make a node the leader, and returns whether it leads. */
    boolean tryLead(String node) {
        for (int attempt = 0; attempt < TRANSFER_ATTEMPTS && !leads(node); attempt++) {
            try (NodeClient leader = connect(cluster.awaitLeader(TRANSFER_TIMEOUT), TRANSFER_TIMEOUT)) {
                leader.transfer(node).join();
                cluster.awaitLeader(TRANSFER_TIMEOUT);
            } catch (GroupClientException | CompletionException | ClusterException e) {
                System.err.println("leadership was not transferred: to=" + node + ", " + e.getMessage());
            }
        }
        return leads(node);
    }

    private boolean leads(String node) {
        return cluster.leader().filter(leader -> leader.id().equals(node)).isPresent();
    }

    private static NodeClient connect(NodeProcess node, Duration timeout) {
        return NodeClient.connect(node.clientAddress(), node.config().group(), timeout);
    }

    @Override
    public void kill(List<String> nodes) throws IOException {
        links.setDown(nodes); // first, so that its peers' reconnects are refused, which starts a fast failover
        nodes.forEach(node -> cluster.node(node).kill());
        nodes.forEach(node -> cluster.node(node).awaitExit());
    }

    @Override
    public void restart(List<String> nodes) throws IOException {
        links.setDown(List.of());
        CompletableFuture<?>[] starts = nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> cluster.node(node).restart(WarmUpMode.NEVER), background))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(starts).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ClusterException failure ? failure : e;
        }
    }

    @Override
    public void suspend(List<String> nodes) throws IOException {
        for (String node : nodes) {
            // A node exits when this process does, but cannot notice that while it is suspended. The shell does.
            String script = "read line || kill -CONT " + cluster.node(node).pid();
            resumers.add(new ProcessBuilder("sh", "-c", script).start());
            cluster.node(node).suspend();
        }
    }

    @Override
    public void resume(List<String> nodes) {
        nodes.forEach(node -> cluster.node(node).resume());
        resumers.forEach(Process::destroy);
        resumers.clear();
    }

    @Override
    public NodeDisk disk(String node) {
        Path data = cluster.node(node).config().dataDirectory();
        return new NodeDisk(data, data.resolveSibling(SYNC_JOURNAL));
    }

    @Override
    public void partition(Partition partition, boolean isClosed) {
        try {
            links.partition(partition, isClosed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
