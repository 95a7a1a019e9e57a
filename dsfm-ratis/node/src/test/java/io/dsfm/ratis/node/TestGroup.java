package io.dsfm.ratis.node;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.node.group.membership.MembersDigest;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.tls.ClientTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group of nodes in this process, on real sockets and files, for tests. It keeps its leader on an overloaded machine
 * (see {@link Elections}), unless the test sets the timeouts. Use it unless a test holds threads ({@code RacingGroup}) or
 * injects a fault at every message ({@code faults.Cluster}).
 */
public final class TestGroup implements AutoCloseable {

    /** An injected bug shortens it, because its test waits in vain. */
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("dsfm.group.seconds", 60));

    private final Path directory;
    private String name = "test";
    private final TestMembers members;
    private final Map<String, DsfmNode> nodes = new ConcurrentSkipListMap<>();
    private Timeouts timeouts = Elections.STEADY;
    private final Elections elections = new Elections(this::reachable);
    private Limits limits = Limits.DEFAULT;
    private Snapshots snapshots = Snapshots.DEFAULT;
    private SessionLimits sessions = SessionLimits.DEFAULT;
    private final Partition partition = new Partition();
    private Release release = Release.COMMITTED;
    private NodeConfig.Stream stream = NodeConfig.Stream.DEFAULT;
    private Arbitration arbiter = Arbitration.DEFAULT;
    private @Nullable Function<String, NodeConfig.@Nullable Tls> tls;
    private UnaryOperator<NodeConfig> configure = UnaryOperator.identity();
    private StateMachineCatalog catalog = LedgerMachine.catalog();
    private long nextClientId = 1;
    private volatile long clockAheadNanos;

    public TestGroup(Path directory, String... variantsOfNodes) {
        this.directory = directory;
        members = new TestMembers(variantsOfNodes);
        partition.refusePreVotesAt(node -> reachable().stream()
                .anyMatch(one -> one.log().isLeader() && !one.config().node().equals(node)));
        if (variantsOfNodes.length == 1) {
            with(Timeouts.DEFAULT); // no other node can depose it
        }
    }

    /** A group with the default timeouts, for tests of what happens when they expire. */
    static TestGroup withTimers(Path directory, String... variantsOfNodes) {
        return new TestGroup(directory, variantsOfNodes).with(Timeouts.DEFAULT);
    }

    private List<NodeParts> reachable() {
        return nodes.entrySet().stream()
                .filter(entry -> partition.isReachable(entry.getKey())
                        && !entry.getValue().termination().isDone())
                .map(entry -> entry.getValue().parts())
                .toList();
    }

    /** Heartbeats are seconds apart, and a lease outlasts a pause of this process. */
    TestGroup withLongLease() {
        timeouts = timeouts.withElection(Duration.ofSeconds(5), timeouts.electionMax());
        return this;
    }

    /** For a test that has to wait for a multiple of the longest election timeout. A leader outlasts a shorter pause. */
    TestGroup withElectionMax(Duration max) {
        timeouts = timeouts.withElection(timeouts.electionMin(), max);
        return this;
    }

    /** Nodes that start from now on give up a graceful shutdown after this time. */
    TestGroup withShutdown(Duration bound) {
        timeouts = timeouts.withShutdown(bound);
        return this;
    }

    /** Only the nodes start elections from now on. */
    void leaveElectionsToNodes() {
        elections.close();
    }

    /** The group has this name. */
    TestGroup named(String group) {
        name = group;
        return this;
    }

    /** Each node has a port for browsers and monitoring too. */
    TestGroup withHttp() {
        members.addHttpPorts();
        return this;
    }

    /** Where browsers reach a node. */
    URI http(String node) {
        return URI.create("http://" + config(node).self().httpAddress());
    }

    public TestGroup with(Snapshots policy) {
        snapshots = policy;
        return this;
    }

    /** The nodes reach each other through proxies from now on, whose connections {@link #breakLinks} breaks. */
    TestGroup throughProxies() {
        members.startProxies();
        return this;
    }

    /** Breaks every connection between nodes; they can be made again. Gives how many there were, each counted twice. */
    int breakLinks() {
        return members.breakLinks();
    }

    TestGroup with(StateMachineCatalog providers) {
        catalog = providers;
        return this;
    }

    TestGroup with(Limits bounds) {
        limits = bounds;

        return this;
    }

    TestGroup with(SessionLimits bounds) {
        sessions = bounds;
        return this;
    }

    TestGroup with(Release level) {
        release = level;
        return this;
    }

    /** The nodes have these timeouts, and nothing else starts or prevents elections. */
    TestGroup with(Timeouts bounds) {
        leaveElectionsToNodes();
        partition.refusePreVotesAt(node -> false);
        timeouts = bounds;
        return this;
    }

    TestGroup with(NodeConfig.Stream span) {
        stream = span;
        return this;
    }

    TestGroup with(Arbitration rules) {
        arbiter = rules;
        return this;
    }

    public NodeConfig config(String node) {
        NodeConfig config = new NodeConfig(
                        name,
                        node,
                        directory.resolve(node),
                        members.asSeenBy(node),
                        LedgerMachine.APPLICATION,
                        members.variants(node),
                        release,
                        arbiter,
                        timeouts,
                        limits,
                        snapshots,
                        sessions)
                .with(stream);
        return configure.apply(tls == null ? config : config.with(tls.apply(node)));
    }

    /** Each node's configuration is changed by this. */
    public TestGroup configure(UnaryOperator<NodeConfig> change) {
        configure = change;
        return this;
    }

    /** Each node has the TLS that this gives for its id. */
    TestGroup withTls(Function<String, NodeConfig.@Nullable Tls> ofNode) {
        tls = ofNode;
        return this;
    }

    public TestGroup start() throws Exception {
        collectEarlierGarbage();
        startAllOf(members.ids().toArray(String[]::new));
        return this;
    }

    /** Tests share a JVM. A node counts their garbage as live data, and would find no room for a spare state machine. */
    private static void collectEarlierGarbage() {
        Runtime jvm = Runtime.getRuntime();
        if (jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 10) {
            System.gc();
        }
    }

    DsfmNode start(String node) throws Exception {
        return start(node, config(node));
    }

    DsfmNode start(String node, NodeConfig config) throws Exception {
        return add(node, () -> {
            PeerNetwork network = Surroundings.ofSockets(config, MembersDigest.of(members.all()))
                    .network();
            return DsfmNode.start(config, catalog, adapt(node, Surroundings.ofSockets(config, network)));
        });
    }

    /** Moves the wall clock of all nodes forward. A group that is stopped has then been down for that long. */
    void advanceClocks(Duration time) {
        clockAheadNanos = Math.addExact(clockAheadNanos, time.toNanos());
    }

    /** Adds the partition and the wall clock. */
    private Surroundings adapt(String node, Surroundings real) {
        return new Surroundings(
                partition.around(node, real.network()),
                real.clients(),
                real.tls(),
                () -> real.epochNanos().getAsLong() + clockAheadNanos,
                real.entryBytesMax());
    }

    private DsfmNode add(String node, Callable<DsfmNode> starter) throws Exception {
        elections.start();
        elections.lock.lock();
        try {
            DsfmNode started = starter.call();
            started.parts().snapshotParts().snapshots().followReplayCost(false);
            nodes.put(node, started);
            return started;
        } finally {
            elections.lock.unlock();
        }
    }

    /** Starts a node with other state machines, without waiting for it to restore its state. */
    DsfmNode launch(String node, StateMachineCatalog catalog) throws Exception {
        NodeConfig config = config(node);
        Surroundings surroundings = Surroundings.ofSockets(config, MembersDigest.of(members.all()));
        return add(node, () -> DsfmNode.launch(config, false, catalog, adapt(node, surroundings)));
    }

    /** Starts a new node, which waits until the group adds it. */
    DsfmNode join(String node, String variant) throws Exception {
        members.add(node, variant);
        return joinAgain(node);
    }

    /** A node listens for the others at another port when it is started again. */
    HostPort move(String node) {
        return members.move(node);
    }

    /** All configurations list this node as an observer. */
    TestGroup observedBy(String node) {
        members.makeObserver(node);
        return this;
    }

    /** The same with a node that was a member before. */
    DsfmNode joinAgain(String node) throws Exception {
        NodeConfig config = config(node);
        Surroundings surroundings = Surroundings.ofSockets(config);
        return add(node, () -> DsfmNode.join(config, catalog, adapt(node, surroundings)));
    }

    /** Has whoever leads change the members; fails as a client's request does. */
    void change(MemberAction action, String node) throws Exception {
        Member member = members.get(node);
        change(MemberRequest.newBuilder()
                .setAction(action)
                .setNode(node)
                .setRaftAddress(member.raftAddress().toString())
                .setClientAddress(member.clientAddress().toString())
                .build());
    }

    void change(MemberRequest request) throws Exception {
        MembershipClient.send(request, () -> config(awaitLeader()).self().clientAddress());
    }

    /** Makes this node the leader. A transfer is refused or fails while the node is behind. */
    void lead(String node) {
        eventually(node + " leads", () -> {
            String leader = awaitLeader();
            return leader.equals(node) || transfers(leader, node) && node(node).isLeaderReady();
        });
    }

    /** Has a node that leads hand over to another; gives whether it has. */
    boolean transfers(String from, String to) {
        try {
            node(from).parts().group().leadership().transfer(to).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (Exception e) {
            return false;
        }
    }

    /** Promotes a learner as soon as it has caught up. */
    void promote(String node) throws Exception {
        eventually(node + " has a vote", () -> {
            try {
                change(MemberAction.PROMOTE_MEMBER, node);
                return true;
            } catch (Exception e) {
                // The next leader may have completed an earlier attempt.
                return String.valueOf(e.getMessage()).contains(node + " is already a voter");
            }
        });
    }

    /** Removes a running follower, which may have been elected since the test chose it. */
    void remove(String node) {
        eventually(node + " is removed", () -> {
            try {
                change(MemberAction.REMOVE_MEMBER, node);
                return true;
            } catch (Exception e) {
                if (!String.valueOf(e.getMessage()).contains(node + " is the leader")) {
                    throw new AssertionError(e);
                }
                String successor = othersThan(node).stream()
                        .filter(this::isRunning)
                        .findFirst()
                        .orElseThrow();
                transfers(node, successor);
                return false;
            }
        });
    }

    /** Starts those of these that do not run. */
    void startAllOf(String... ids) throws Exception {
        elections.lock.lock();
        try {
            for (String node : ids) {
                if (!nodes.containsKey(node)) {
                    start(node);
                }
            }
        } finally {
            elections.lock.unlock();
        }
    }

    /** Leaves it to the caller to close the node. */
    DsfmNode forget(String node) {
        return nodes.remove(node);
    }

    boolean isRunning(String node) {
        return nodes.containsKey(node);
    }

    public void stop(String node) {
        elections.lock.lock();
        try {
            nodes.remove(node).close();
        } finally {
            elections.lock.unlock();
        }
    }

    /** Injects faults between the nodes. The most common ones have shorthands here. */
    Partition partition() {
        return partition;
    }

    /** What passes between this node and the others is lost from now on. */
    void isolate(String node) {
        partition.isolate(node);
    }

    /** What passes between this node and those that are not cut off themselves arrives again. */
    void heal(String node) {
        partition.heal(node);
    }

    /** Everybody reaches everybody again. */
    void heal() {
        partition.heal();
    }

    /** The id of a node other than {@code old} that leads, once one does. */
    String awaitLeaderOtherThan(String old) {
        return awaitLeader("a leader other than " + old, node -> !node.equals(old));
    }

    /** A deposed leader may not know it yet, so the latest term counts. */
    private String awaitLeader(String what, Predicate<String> isWanted) {
        AtomicReference<String> leader = new AtomicReference<>();
        eventually(what, () -> {
            nodes.entrySet().stream()
                    .filter(entry ->
                            isWanted.test(entry.getKey()) && entry.getValue().isLeaderReady())
                    .max(Comparator.comparingLong(
                            entry -> entry.getValue().parts().log().term()))
                    .ifPresent(entry -> leader.set(entry.getKey()));
            return leader.get() != null;
        });
        return leader.get();
    }

    /**
     * Waits until every reachable node knows its group, has the leader's current log on disk, and has released its results.
     * A result needs only a quorum, so any one node may be behind.
     */
    void awaitCaughtUp() {
        NodeParts leader = node(awaitLeader()).parts();
        long index = leader.log().lastEntry().index();
        long sequence = leader.execution().mostAdvanced().progress().sequence();
        for (NodeParts node : reachable()) {
            eventually(
                    node.config().node() + " has caught up with entry " + index,
                    () -> !node.group().join().groupIdText().isEmpty()
                            && node.log().lastFlushedEntry().index() >= index
                            && (!node.execution().isFit()
                                    || node.execution().release().released().sequence() >= sequence));
        }
    }

    /** Leaves a node with one snapshot, and without the start of its log. */
    void compact(String node) throws Exception {
        NodeParts parts = node(node).parts();
        awaitCaughtUp();
        parts.log().closeSegment();
        client().close(); // adds an entry to the next segment
        awaitCaughtUp();
        long index = node(node).snapshot().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        parts.snapshotParts().snapshots().deleteBefore(index);
        eventually(node + " has purged its log", () -> !parts.execution().feed().continuesFrom(0));
    }

    /** Lists a directory in a node's Raft storage, which unlike a walk is safe while the node deletes files. */
    List<Path> raftFiles(String node, String folder, String pattern) {
        Path storage = RaftDirectory.of(directory.resolve(node), name).path();
        try (Stream<Path> files = Files.list(storage.resolve(folder))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A client that knows of this node only. */
    GroupClient clientOf(String node) {
        List<HostPort> address = List.of(members.get(node).clientAddress());
        return GroupClient.connect(new ClientOptions(address, name, nextClientId++, 1_024, TIMEOUT));
    }

    DsfmNode node(String node) {
        return nodes.get(node);
    }

    /** The id of the node that leads, once one does. */
    String awaitLeader() {
        return awaitLeader("a leader", node -> true);
    }

    public GroupClient client() {
        return client(nextClientId++);
    }

    GroupClient client(long clientId) {
        return client(clientId, TIMEOUT);
    }

    /** One whose requests may take longer. */
    GroupClient client(long clientId, Duration deadline) {
        List<HostPort> addresses =
                members.all().stream().map(Member::clientAddress).toList();
        return GroupClient.connect(new ClientOptions(addresses, name, clientId, 1_024, deadline));
    }

    Status status(String node) {
        HostPort address = members.get(node).clientAddress();
        try (NodeClient client = NodeClient.connect(address, name, clientTls(node), TIMEOUT)) {
            return client.status().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("no status of " + node, e);
        }
    }

    /** An index that includes every result so far. A result may be released before Ratis advances its commit index. */
    long answeredIndex() {
        Status leader = status(awaitLeader());
        return Math.max(leader.getCommitIndex(), leader.getReleasedIndex());
    }

    /** The nodes that vote, by what this one knows. */
    List<String> voters(String node) {
        return status(node).getMembersList().stream()
                .filter(MemberStatus::getVotes)
                .map(MemberStatus::getNode)
                .toList();
    }

    private @Nullable ClientTls clientTls(String node) {
        try {
            return ClientTls.of(config(node), "test");
        } catch (ConfigException e) {
            throw new AssertionError("no TLS with " + node, e);
        }
    }

    /** The ids of all nodes but this one. */
    List<String> othersThan(String node) {
        return members.ids().stream().filter(other -> !other.equals(node)).toList();
    }

    /** Waits until every instance of every running node has executed up to {@code sequence}, and gives their digests. */
    List<Long> digestsAt(long sequence) {
        List<Long> digests = new ArrayList<>();
        for (String node : nodes.keySet()) {
            List<InstanceStatus> seen = new ArrayList<>();
            eventually("all instances of " + node + " at sequence " + sequence, () -> {
                seen.clear();
                status(node).getInstancesList().stream()
                        .filter(instance -> !instance.hasCandidate())
                        .forEach(seen::add);
                return seen.stream()
                        .allMatch(instance -> instance.getSequence() == sequence && instance.getDigest() != 0);
            });
            seen.forEach(instance -> digests.add(instance.getDigest()));
        }
        return digests;
    }

    /** Waits until {@code condition} holds. */
    public static void eventually(String what, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadlineNanos) {
                throw new AssertionError("did not come about in " + TIMEOUT + ": " + what);
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    public SnapshotStore snapshotStore(String node) {
        return node(node).parts().storage().store();
    }

    @Override
    public void close() {
        elections.close();
        // The leader stops last, so that it does not transfer leadership to a node that is about to stop. The other
        // nodes stop in parallel, because each waits for its log.
        Map<Boolean, List<DsfmNode>> byRole =
                nodes.values().stream().collect(Collectors.partitioningBy(DsfmNode::isLeaderReady));
        try {
            CompletableFuture.allOf(byRole.get(false).stream()
                            .map(node -> CompletableFuture.runAsync(node::close, TestGroup::closer))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            byRole.get(true).forEach(DsfmNode::close);
            nodes.clear();
            members.close();
        }
    }

    private static void closer(Runnable task) {
        Thread thread = new Thread(task, "closer");
        thread.setDaemon(true);
        thread.start();
    }
}
