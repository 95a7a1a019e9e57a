package io.dsfm.ratis.faults;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.LeaderPriorities;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryNetwork;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.wire.LocalTransport;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whole nodes in this process, with real files, over the in-memory network. They can be killed and restarted.
 * Use it where a fault must strike at a chosen message of a node or client; otherwise use {@code TestGroup}.
 *
 * <p>Threading: any thread.
 */
final class Cluster implements AutoCloseable {

    static final int CLIENT_PORT = 1;
    static final Duration ELECTION_MAX = Duration.ofMillis(600);

    private static final int RAFT_PORT = 2;
    private static final Duration RETURN_DELAY = Duration.ofMillis(100);
    /** Small, so that a node allocates little and starts quickly. */
    private static final NodeConfig.Limits LIMITS =
            new NodeConfig.Limits(1 << 10, 1 << 10, 16 << 10, 64, 4, 1_024, 1_024, 100, 1 << 20);
    /** With the output that a service needs by default. */
    private static final NodeConfig.Limits SERVICE_LIMITS =
            new NodeConfig.Limits(1 << 10, 256 << 10, 16 << 10, 64, 4, 1_024, 1_024, 100, 1 << 20);
    /** A node keeps one snapshot and no log before it, so that a lagging node needs the snapshot. */
    private static final NodeConfig.Snapshots SNAPSHOTS = new NodeConfig.Snapshots(200_000, 64L << 20, 1, 64 << 10);

    final SlowCall slowCall;

    /** The leader priorities of the nodes that start from now on. */
    volatile Map<String, Integer> priorities = Map.of();

    /** Set before any node starts, if the case has a defect. */
    volatile @Nullable Variants variants;

    private final Path directory;
    private final boolean hasSlowCall;
    private final Network network;
    private final NodeConfig.Release release;
    private final NodeConfig.Timeouts timeouts;
    private final List<InstanceProfile> instances;
    private final MemoryNetwork.Hub hub = new MemoryNetwork.Hub();
    private final LocalTransport transport = new LocalTransport();
    private final Map<String, Setup> setups = new ConcurrentHashMap<>();
    private final Map<String, DsfmNode> running = new ConcurrentSkipListMap<>();
    /** For each node that was killed: completes when it can be started again. */
    private final Map<String, CompletableFuture<Void>> killed = new ConcurrentHashMap<>();

    /** The provider of each node's latest run, if the protocol has a slow call. */
    private final Map<String, LimitedJournal.Provider> providers = new ConcurrentHashMap<>();

    private final Queue<CompletableFuture<Void>> closing = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /** A group that runs a service instead of the journal. Its nodes' clients pass through the links too. */
    record Service(
            String group,
            StateMachineProvider provider,
            InstanceProfile instance,
            Network network,
            NodeConfig.SessionLimits sessions) {}

    private record Setup(
            List<String> members,
            boolean isJoining,
            @Nullable Service service) {}

    /** {@code flushPause} is how long entries stay in memory at release level {@code covered}. */
    Cluster(Path directory, NodeConfig.Release release, Duration flushPause, Protocol protocol) {
        this.network = Network.DEFAULT.withDeploy(protocol == Protocol.DEPLOY);
        this.directory = directory;
        this.hasSlowCall = protocol.hasSlowCall();
        this.slowCall = new SlowCall(protocol != Protocol.SKIP);
        this.release = release;
        NodeConfig.Timeouts usual = NodeConfig.Timeouts.DEFAULT;
        this.timeouts = new NodeConfig.Timeouts(
                ELECTION_MAX.dividedBy(2),
                ELECTION_MAX,
                usual.handshake(),
                usual.idle(),
                Duration.ofMillis(500),
                usual.replicationPause(),
                flushPause);
        InstanceProfile first = InstanceProfile.of("v1");
        this.instances = protocol == Protocol.ACTIVATE
                ? List.of(first, InstanceProfile.of("v2").asShadow())
                : List.of(first);
    }

    static Member member(String node) {
        return new Member(node, new HostPort(node, RAFT_PORT), new HostPort(node, CLIENT_PORT));
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    MemoryNetwork.Hub hub() {
        return hub;
    }

    MemoryLinks links() {
        return hub.links();
    }

    /** The transport of a client with this name. */
    Transport transport(String client) {
        return new ClientLinks(client, transport, links());
    }

    List<String> running() {
        return List.copyOf(running.keySet());
    }

    /** The fatal errors of nodes. No case may cause one. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Starts a node whose configuration lists {@code members}. */
    void start(String node, List<String> members, boolean isJoining) {
        setups.put(node, new Setup(members, isJoining, null));
        start(node);
    }

    /** Starts a node of one of several groups. */
    void start(String node, List<String> members, Service service) {
        setups.put(node, new Setup(members, false, service));
        start(node);
    }

    private void start(String node) {
        Setup setup = setups.get(node);
        Service service = setup.service();
        NodeConfig config = service == null ? configOfJournal(node, setup) : configOfService(node, setup, service);
        StateMachineCatalog catalog =
                service == null ? catalog(node) : new StateMachineCatalog(List.of(service.provider()));
        Surroundings surroundings = new Surroundings(
                        hub.network(node, setup.members()),
                        service == null ? transport : transport(node),
                        Surroundings::machineNanos)
                .withOnly(config.limits());
        try {
            DsfmNode started = DsfmNode.launch(config, setup.isJoining(), catalog, surroundings);
            running.put(node, started);
            started.termination().whenComplete((done, failure) -> onExit(node, started, failure));
            synchronized (links()) {
                if (killed.containsKey(node) && running.remove(node, started)) { // during its start
                    killed.put(node, bury(node, started));
                }
            }
            started.awaitRestored();
        } catch (Exception e) {
            failures.add(node + " does not start: " + e);
        }
    }

    private NodeConfig configOfJournal(String node, Setup setup) {
        String group = directory.getFileName().toString(); // names the case in the log
        return config(group, node, setup, Journal.APPLICATION, NodeConfig.SessionLimits.DEFAULT)
                .withInstances(
                        variants == null
                                ? instances
                                : variants.names().stream()
                                        .map(InstanceProfile::of)
                                        .toList())
                .with(network.withPriorities(new LeaderPriorities(priorities, RETURN_DELAY)));
    }

    private NodeConfig configOfService(String node, Setup setup, Service service) {
        return config(service.group(), node, setup, service.provider().application(), service.sessions())
                .withInstances(List.of(service.instance()))
                .with(service.network());
    }

    private NodeConfig config(
            String group, String node, Setup setup, String application, NodeConfig.SessionLimits sessions) {
        return new NodeConfig(
                group,
                node,
                directory.resolve(node),
                setup.members().stream().map(Cluster::member).toList(),
                application,
                variants == null ? List.of("v1") : variants.names(),
                release,
                arbitration(),
                timeouts,
                setup.service() == null ? LIMITS : SERVICE_LIMITS,
                SNAPSHOTS,
                sessions);
    }

    private NodeConfig.Arbitration arbitration() {
        NodeConfig.Arbitration usual = NodeConfig.Arbitration.DEFAULT;
        if (hasSlowCall) {
            return new NodeConfig.Arbitration(usual.policy(), usual.dispute(), SlowCall.STALL);
        }
        return variants == null
                ? usual
                : new NodeConfig.Arbitration(variants.defect.policy().setting, usual.dispute(), usual.stall());
    }

    private StateMachineCatalog catalog(String node) {
        if (variants != null) {
            return new StateMachineCatalog(variants.on(node));
        }
        if (!hasSlowCall) {
            return Journal.catalog();
        }
        LimitedJournal.Provider provider = new LimitedJournal.Provider(slowCall, node, providers.containsKey(node));
        providers.put(node, provider);
        return new StateMachineCatalog(List.of(provider));
    }

    /** Returns when no thread of this node is in the slow call any more. */
    private void endSlowCall(String node) {
        LimitedJournal.Provider provider = providers.get(node);
        if (provider != null) {
            provider.end();
            Operator.require("the end of the slow call on " + node, provider::isIdle);
        }
    }

    /** A node that fails or is removed from the group exits. */
    private void onExit(String node, DsfmNode exited, Throwable failure) {
        if (running.remove(node, exited)) {
            if (failure != null) {
                failures.add(node + " failed: " + failure.getMessage());
            }
            inBackground(exited::close);
        }
    }

    /**
     * Acts like {@code kill -9}: the node's connections are reset, and it restarts from a copy of its files as they are
     * now. What it still writes while it is being closed is discarded.
     */
    void kill(String node) {
        synchronized (links()) {
            links().unplug(node);
            DsfmNode victim = running.remove(node);
            if (victim != null || setups.containsKey(node) && !Files.exists(image(node))) {
                copy(directory.resolve(node), image(node));
                killed.put(node, victim == null ? CompletableFuture.completedFuture(null) : bury(node, victim));
            }
        }
    }

    /** Kills all nodes simultaneously. */
    void killAll() {
        synchronized (links()) {
            List<String> victims = running();
            victims.forEach(links()::unplug);
            victims.forEach(this::kill);
        }
    }

    private CompletableFuture<Void> bury(String node, DsfmNode victim) {
        return inBackground(() -> {
            victim.fail("killed by the test", new Killed());
            endSlowCall(node);
            victim.close();
            try {
                FileTree.delete(directory.resolve(node));
                Files.move(image(node), directory.resolve(node));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private Path image(String node) {
        return directory.resolve(node + ".killed");
    }

    /** Repeats the copy until no file has changed during it. */
    private static void copy(Path from, Path to) {
        for (int attempt = 1; ; attempt++) {
            try {
                FileTree.delete(to);
                List<FileState> before = list(from);
                for (FileState file : before) {
                    Files.copy(file.path(), to.resolve(from.relativize(file.path())));
                }
                if (before.equals(list(from))) {
                    return;
                }
            } catch (IOException | UncheckedIOException e) {
                if (attempt > 100) { // otherwise the node has just renamed or deleted a file
                    throw new AssertionError("cannot copy " + from, e);
                }
            }
        }
    }

    private record FileState(Path path, long sizeBytes, Object modified) {}

    private static List<FileState> list(Path root) throws IOException {
        List<FileState> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted().toList()) {
                files.add(new FileState(path, Files.size(path), Files.getLastModifiedTime(path)));
            }
        }
        return files;
    }

    /** Kills a node that the caller will start again. It does not count as killed. */
    void stop(String node) {
        kill(node);
        Operator.require("the shutdown of " + node, killed.remove(node));
    }

    /** Stops a node, and deletes its data. */
    void wipe(String node) throws IOException {
        stop(node);
        FileTree.delete(directory.resolve(node));
    }

    /** Heals all links, and restarts the nodes that were killed. */
    void heal() {
        links().heal();
        for (String node : List.copyOf(killed.keySet())) {
            Operator.require("the shutdown of " + node, killed.remove(node));
            start(node);
        }
    }

    private CompletableFuture<Void> inBackground(Runnable task) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(task, Threads::start);
        closing.add(done);
        return done;
    }

    @Override
    public void close() {
        for (String node : running()) {
            links().unplug(node);
            DsfmNode one = running.remove(node);
            if (one != null) {
                inBackground(one::close);
            }
        }
        providers.keySet().forEach(this::endSlowCall);
        if (!Threads.await(Stage.BOUND, CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new)))) {
            failures.add("a node does not shut down");
        }
    }

    /** Has no stack trace, which would only clutter the log. */
    private static final class Killed extends Exception {
        Killed() {
            super("killed", null, false, false);
        }
    }
}
