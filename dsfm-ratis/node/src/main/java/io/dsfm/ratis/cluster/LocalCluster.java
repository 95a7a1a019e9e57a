package io.dsfm.ratis.cluster;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A group of nodes on the loopback interface, each in a separate JVM with this process's class path. The nodes are
 * named n1, n2, and so on.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(
 *         ClusterOptions.of("counter", directory, List.of(List.of("a", "b"), List.of("a"), List.of("b"))))) {
 *     cluster.awaitReady(Duration.ofSeconds(20));
 *     NodeProcess leader = cluster.awaitLeader(Duration.ofSeconds(20));
 *     leader.kill();
 *     cluster.awaitLeader(Duration.ofSeconds(20));
 *     leader.restart();
 * }
 * }</pre>
 *
 * <p>No node outlives the cluster. {@link #close} and a shutdown hook stop the nodes in bounded time. If this process
 * is killed, the nodes see EOF on standard input and exit; a node suspended by SIGSTOP exits once it is resumed.
 *
 * <p>Threading: any thread.
 *
 * <p>Failure: {@link ClusterException}. A node that exits unexpectedly is reported to the listener and added to
 * {@link #deaths}.
 */
public final class LocalCluster implements AutoCloseable {

    private static final int START_ATTEMPTS = 3;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 10;
    /** A node normally learns of its removal within seconds. */
    private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(1);

    /** Ports per node: Raft, client and HTTP. */
    private static final int PORTS = 3;

    private final ClusterOptions options;
    private final Function<String, List<String>> nodeFlags;
    private final List<NodeDeath> deaths = new CopyOnWriteArrayList<>();
    private final List<NodeProcess> nodes;
    private final ExecutorService statusExecutor;
    private final ClusterMembers changes = new ClusterMembers(this);
    /** The number of nodes added with a generated id. */
    private int added;

    private final Thread hook = new Thread(this::destroyAll, "dsfm-cluster-shutdown");
    private volatile Consumer<NodeDeath> listener = death -> {};
    private volatile boolean closing;

    private LocalCluster(ClusterOptions options, Function<String, List<String>> nodeFlags) {
        this.options = options;
        this.nodeFlags = nodeFlags;
        this.nodes = new CopyOnWriteArrayList<>(prepare());
        this.statusExecutor = Executors.newCachedThreadPool(Daemons.named("dsfm-cluster-status"));
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Starts all nodes and waits until each one serves clients. */
    public static LocalCluster start(ClusterOptions options) {
        return start(options, WarmUpMode.BACKGROUND);
    }

    /** Like {@link #start(ClusterOptions)}, with a choice of whether the nodes create a CDS cache. */
    public static LocalCluster start(ClusterOptions options, WarmUpMode warmUp) {
        return start(options, warmUp, node -> List.of());
    }

    /** Internal: like {@link #start(ClusterOptions, WarmUpMode)}, with further JVM flags for each node id. */
    public static LocalCluster start(
            ClusterOptions options, WarmUpMode warmUp, Function<String, List<String>> nodeFlags) {
        for (int attempt = 1; ; attempt++) {
            LocalCluster cluster = new LocalCluster(options, nodeFlags);
            try {
                cluster.startAll(warmUp);
                return cluster;
            } catch (ClusterException e) {
                cluster.close();
                if (attempt == START_ATTEMPTS || !cluster.portTaken()) {
                    throw e;
                }
                cluster.nodes.forEach(node -> delete(node.configFile().getParent()));
            }
        }
    }

    /** Returns the current nodes in the order in which they were added. */
    public List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Starts a new node, adds it to the group as a learner and waits until it has the group's data. Call
     * {@link #promote} to make it a voter.
     *
     * @param variants the variants to run, one instance each
     */
    public synchronized NodeProcess add(List<String> variants) {
        added++;
        return add("n" + (options.variants().size() + added), Role.VOTER, variants);
    }

    /**
     * Like {@link #add(List)}, with a given id and role. The id of a removed node may be reused: the new node starts
     * without data, and the old directory is renamed.
     *
     * @param role an observer never becomes a voter
     */
    public synchronized NodeProcess add(String id, Role role, List<String> variants) {
        if (nodes.stream().anyMatch(node -> node.id().equals(id))) {
            throw new IllegalArgumentException("node already exists: node=" + id);
        }
        moveAside(options.directory().resolve(id));
        List<Member> members =
                new ArrayList<>(nodes.stream().map(node -> node.config().self()).toList());
        members.add(member(id, role, FreePorts.find(PORTS)));
        NodeProcess node = prepare(members, members.size() - 1, variants, true);
        nodes.add(node);
        node.start(WarmUpMode.BACKGROUND);
        node.awaitServing(System.nanoTime() + options.startTimeout().toNanos());
        changes.add(node);
        return node;
    }

    private static void moveAside(Path directory) {
        try {
            for (int suffix = 1; Files.exists(directory); suffix++) {
                Path aside = directory.resolveSibling(directory.getFileName() + "-before-" + suffix);
                if (!Files.exists(aside)) {
                    Files.move(directory, aside);
                }
            }
        } catch (IOException e) {
            throw new ClusterException("cannot rename the directory of a removed node: directory=" + directory, e);
        }
    }

    /** Promotes a learner to voter. */
    public void promote(String node) {
        changes.promote(node);
        updateConfiguredMembers();
    }

    /** Transfers leadership to the node. */
    public void lead(String node) {
        changes.lead(node);
    }

    /** Removes a node from the group and waits for its process to exit. The node may already be down. */
    public void remove(String node) {
        NodeProcess removed = node(node);
        removed.expectEnd();
        changes.remove(node);
        if (!removed.awaitEnd(REMOVAL_TIMEOUT)) {
            throw new ClusterException("removed node did not exit: node=" + node + ", timeout=" + REMOVAL_TIMEOUT + "\n"
                    + removed.logTail());
        }
        nodes.remove(removed);
        removed.disconnect();
        updateConfiguredMembers();
    }

    private void updateConfiguredMembers() {
        List<Member> members = nodes.stream().map(node -> node.config().self()).toList();
        nodes.forEach(node -> node.onMembers(members));
    }

    /** Returns the node with this id. */
    public NodeProcess node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such node: node=" + id));
    }

    /** Returns the client addresses of all nodes. */
    public List<HostPort> clientAddresses() {
        return nodes.stream().map(NodeProcess::clientAddress).toList();
    }

    /** Returns the status of each node that responds within a second. */
    public Map<NodeProcess, Status> statuses() {
        Map<NodeProcess, CompletableFuture<Optional<Status>>> asked = new LinkedHashMap<>();
        nodes.forEach(node -> asked.put(node, CompletableFuture.supplyAsync(node::status, statusExecutor)));
        Map<NodeProcess, Status> answers = new LinkedHashMap<>();
        asked.forEach((node, answer) -> answer.join().ifPresent(status -> answers.put(node, status)));
        return answers;
    }

    /** Returns the leader, if one is ready to serve. If two nodes claim leadership, the higher term wins. */
    public Optional<NodeProcess> leader() {
        return leader(statuses());
    }

    /** Returns the leader according to these statuses. */
    public static Optional<NodeProcess> leader(Map<NodeProcess, Status> statuses) {
        return statuses.entrySet().stream()
                .filter(entry -> entry.getValue().getRole().equals("LEADER")
                        && entry.getValue().getLeaderReady())
                .max(Comparator.comparingLong(entry -> entry.getValue().getTerm()))
                .map(Map.Entry::getKey);
    }

    /**
     * The former name of {@link #leader()}.
     *
     * @deprecated use {@link #leader()}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Optional<NodeProcess> primary() {
        return leader();
    }

    /**
     * The former name of {@link #leader(Map)}.
     *
     * @deprecated use {@link #leader(Map)}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static Optional<NodeProcess> primary(Map<NodeProcess, Status> statuses) {
        return leader(statuses);
    }

    /**
     * The former name of {@link #awaitLeader}.
     *
     * @deprecated use {@link #awaitLeader}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public NodeProcess awaitPrimary(Duration timeout) {
        return awaitLeader(timeout);
    }

    /** Waits until a leader is ready to serve. */
    public NodeProcess awaitLeader(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Optional<NodeProcess> leader = leader(); ; leader = leader()) {
            if (leader.isPresent()) {
                return leader.get();
            }
            if (System.nanoTime() - deadline > 0) {
                throw new ClusterException("timed out waiting for a leader: timeout=" + timeout + ", statuses="
                        + statuses().values());
            }
            pause(POLL_MILLIS, "while waiting for a leader");
        }
    }

    /**
     * Waits until every node is {@linkplain Status#getReady ready}. Call it before the first fault: a group starts
     * without a node that is several seconds late, and that node cannot vote until it has caught up.
     */
    public void awaitReady(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (NodeProcess node : nodes) {
            for (Optional<Status> status = node.status();
                    !status.map(Status::getReady).orElse(false);
                    status = node.status()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new ClusterException("timed out waiting for a node to be ready: node=" + node.id()
                            + ", timeout=" + timeout + ", reason="
                            + status.map(Status::getReadyReason).orElse("it does not answer"));
                }
                pause(POLL_MILLIS, "while waiting for a node to be ready");
            }
        }
    }

    /** Sets the listener for unexpected node exits. It may be called on any thread. */
    public void onDeath(Consumer<NodeDeath> onDeath) {
        listener = onDeath;
    }

    /** Returns all unexpected node exits so far. */
    public List<NodeDeath> deaths() {
        return List.copyOf(deaths);
    }

    /** Stops all nodes, killing any that are still running after five seconds. Their files are kept. */
    @Override
    public void close() {
        closing = true;
        nodes.forEach(NodeProcess::requestEnd);
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        nodes.forEach(node -> node.awaitEnd(Duration.ofNanos(Math.max(0, deadline - System.nanoTime()))));
        destroyAll();
        nodes.forEach(node -> node.awaitEnd(STOP_TIMEOUT));
        nodes.forEach(NodeProcess::disconnect);
        statusExecutor.shutdownNow();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook stops the nodes.
        }
    }

    private void destroyAll() {
        closing = true;
        nodes.forEach(NodeProcess::destroy);
    }

    private List<NodeProcess> prepare() {
        int count = options.variants().size();
        List<Integer> ports = FreePorts.find(PORTS * count);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(member("n" + (i + 1), Role.VOTER, ports.subList(PORTS * i, PORTS * (i + 1))));
        }
        return IntStream.range(0, count)
                .mapToObj(i -> prepare(members, i, options.variants().get(i), false))
                .toList();
    }

    private Member member(String id, Role role, List<Integer> ports) {
        return new Member(
                id,
                new HostPort("127.0.0.1", ports.get(0)),
                new HostPort("127.0.0.1", ports.get(1)),
                options.isWatched() ? new HostPort("127.0.0.1", ports.get(2)) : null,
                role);
    }

    private NodeProcess prepare(List<Member> members, int number, List<String> variants, boolean isJoining) {
        String id = members.get(number).node();
        Path directory = options.directory().resolve(id);
        NodeConfig config = options.configure()
                .apply(new NodeConfig(
                        options.group(),
                        id,
                        directory.resolve("data"),
                        members,
                        options.application(),
                        variants,
                        NodeConfig.Release.COMMITTED,
                        NodeConfig.Arbitration.DEFAULT,
                        NodeConfig.Timeouts.DEFAULT,
                        NodeConfig.Limits.DEFAULT,
                        NodeConfig.Snapshots.DEFAULT,
                        NodeConfig.SessionLimits.DEFAULT));
        List<String> flags = new ArrayList<>(options.flags());
        flags.addAll(nodeFlags.apply(id));
        NodeProcess node = new NodeProcess(config, isJoining, directory, options.withFlags(flags), this::died);
        try {
            if (Files.exists(directory)) {
                throw new ClusterException("directory already contains a cluster: directory=" + directory);
            }
            Files.createDirectories(directory);
            NodeConfigWriter.write(config, node.configFile());
        } catch (IOException e) {
            throw new ClusterException("cannot create node directory: node=" + id + ", directory=" + directory, e);
        }
        return node;
    }

    private void startAll(WarmUpMode warmUp) {
        nodes.forEach(node -> node.start(warmUp));
        long deadline = System.nanoTime() + options.startTimeout().toNanos();
        nodes.forEach(node -> node.awaitServing(deadline));
    }

    /** Whether a node failed to bind one of its ports. */
    private boolean portTaken() {
        return nodes.stream().anyMatch(node -> LogTail.contains(node.logFile(), "Address already in use"));
    }

    static void delete(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            throw new ClusterException("cannot delete node directory: directory=" + directory, e);
        }
    }

    private void died(NodeDeath death) {
        if (!closing) {
            deaths.add(death);
            listener.accept(death);
        }
    }

    static void pause(long millis, String activity) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted " + activity, e);
        }
    }
}
