package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.pause.Pause;
import io.dsfm.ratis.pause.ThreadedLinks;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.raft.server.RatisReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageImpl;

/**
 * Real nodes for {@link Races}. Their timers are so slow that the test decides when elections start. Use it only to
 * hold a thread at a boundary: unlike {@link TestGroup}, it tells {@link Pause} which node a thread works for.
 *
 * <p>The steps of a race only steer: each waits for its effect while {@link #steerFor} allows, and then gives up, since
 * the held thread may rightly prevent that effect. Only {@link #healAndCheck} asserts, and it does not depend on timing.
 */
final class RacingGroup implements AutoCloseable {

    /** A short shutdown, because the isolated leader would wait in vain for a leadership transfer. */
    private static final Timeouts TIMEOUTS = Timeouts.DEFAULT
            .withElection(Duration.ofSeconds(10), Duration.ofSeconds(60))
            .withShutdown(Duration.ofMillis(100));

    static final int ENTRIES_IN_FLIGHT = 4;

    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int PADDING_BYTES = 24 << 10;
    private static final Limits LIMITS =
            new Limits(26 << 10, 64 << 10, 28 << 10, 256, ENTRIES_IN_FLIGHT, 1_024, 1_024, 100, 1 << 20);
    private static final Duration RETRY = Duration.ofSeconds(2);

    final ThreadedLinks links = new ThreadedLinks();

    private final Map<String, DsfmNode> nodes = new TreeMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Input> inputs = new CopyOnWriteArrayList<>();
    private final AtomicLong clientIds = new AtomicLong();
    private volatile long steeringEndNanos;
    private long checkedSequence;

    void start(Path directory, int size, Release release) throws Exception {
        TestMembers members =
                new TestMembers(Collections.nCopies(size, "plain+undoing").toArray(String[]::new));
        for (String node : members.ids()) {
            NodeConfig config = new NodeConfig(
                    "test",
                    node,
                    directory.resolve(node),
                    members.all(),
                    LedgerMachine.APPLICATION,
                    members.variants(node),
                    release,
                    Arbitration.DEFAULT,
                    TIMEOUTS,
                    LIMITS,
                    new Snapshots(1_000_000, 1L << 30, 1, SEGMENT_BYTES),
                    SessionLimits.DEFAULT);
            nodes.put(
                    node,
                    Pause.on(
                            node,
                            () -> DsfmNode.start(
                                    config, LedgerMachine.catalog(), Surroundings.ofSockets(config, links.of(node)))));
        }
        require(
                "all nodes have joined",
                () -> nodes.keySet().stream()
                        .allMatch(node -> parts(node).group().join().isParticipating()));
        healAndCheck();
    }

    NodeParts parts(String node) {
        return nodes.get(node).parts();
    }

    /** The leader, and then the other nodes. */
    List<String> byRole() {
        return nodes.keySet().stream()
                .sorted(Comparator.comparing(node -> !parts(node).log().isLeader()))
                .toList();
    }

    <T> Future<T> async(Callable<T> task) {
        return threads.submit(task);
    }

    /** Steps give up waiting this long from now. */
    void steerFor(Duration time) {
        steeringEndNanos = System.nanoTime() + time.toNanos();
    }

    void await(BooleanSupplier effect) {
        while (!effect.getAsBoolean() && System.nanoTime() - steeringEndNanos < 0) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    void awaitFlushed() {
        await(() -> nodes.keySet().stream()
                .map(node -> parts(node).log())
                .allMatch(log -> log.lastFlushedEntry().equals(log.lastEntry())));
    }

    /** Cuts the links between these nodes and all others. */
    void isolate(String... side) {
        for (String other : nodes.keySet()) {
            if (!List.of(side).contains(other)) {
                List.of(side).forEach(node -> cut(node, other));
            }
        }
    }

    void cut(String one, String other) {
        links.cut(one, other);
        links.cut(other, one);
    }

    void heal(String one, String other) {
        links.heal(one, other);
        links.heal(other, one);
    }

    /** Starts an election as fast failover does, and waits for its outcome. */
    void campaign(String node) throws Exception {
        NodeParts candidate = parts(node);
        Pause.on(
                node,
                () -> candidate
                        .log()
                        .elections()
                        .startElection(
                                Objects.requireNonNullElse(candidate.log().leaderId(), node)));
        await(() -> !candidate.log().division().getInfo().isCandidate());
    }

    /** Like {@link #campaign}, even if the node has no entry of its term. */
    void forceElection(String node) throws Exception {
        becomeCandidate(node, true);
        await(() -> !parts(node).log().division().getInfo().isCandidate());
    }

    /** Checks that {@code voter} would not vote for {@code candidate}, whose log is behind its own. */
    void requireRejected(String candidate, String voter) throws Exception {
        RatisReplica log = parts(candidate).log();
        byte[] request = RequestVoteRequestProto.parseFrom(log.elections().preVote(voter, log.lastEntry())).toBuilder()
                .setPreVote(false)
                .build()
                .toByteArray();
        links.heal(candidate, voter);
        byte[] reply = links.of(candidate)
                .ask(voter, PeerMessage.REQUEST_VOTE, request)
                .get(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(RequestVoteReplyProto.parseFrom(reply).getServerReply().getSuccess())
                .as("a vote for a candidate that lacks acknowledged entries")
                .isFalse();
    }

    /** Does what a follower's election timer does when it expires. */
    void expireTimer(String node) throws Exception {
        becomeCandidate(node, false);
    }

    private void becomeCandidate(String node, boolean skipsPreVote) throws Exception {
        RaftServer.Division division = parts(node).log().division();
        Method change = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
        change.setAccessible(true);
        synchronized (division) {
            if (division.getInfo().isFollower()) {
                Pause.on(node, () -> change.invoke(division, skipsPreVote));
            }
        }
    }

    /** Fills a log segment, takes a snapshot on the leader, and so purges its log. */
    void compact(String leader, Input padding) throws Exception {
        for (int bytes = 0; bytes <= SEGMENT_BYTES; bytes += PADDING_BYTES) {
            padding.submit(leader, "x".repeat(PADDING_BYTES));
        }
        snapshot(leader);
    }

    void snapshot(String node) throws Exception {
        await(Pause.on(node, nodes.get(node)::snapshot)::isDone);
    }

    /** Like {@link #snapshot}, for an isolated follower, which would first wait seconds for its turn. */
    void snapshotOutOfTurn(String node) throws Exception {
        Future<Long> taken = Pause.on(node, nodes.get(node)::snapshot);
        Pause.on(node, () -> parts(node).snapshotParts().snapshots().pause(0, false));
        await(taken::isDone);
    }

    /** Opens a session on the current leader. */
    Input input() throws IOException {
        return new Input(byRole().get(0));
    }

    /** A client that submits to the node it is told to, and never retries, so that no retry hides a lost input. */
    final class Input {

        private final long clientId = clientIds.incrementAndGet();
        private final long session;
        private final List<RawConnection> connections = new CopyOnWriteArrayList<>();
        private final List<Long> acknowledged = new CopyOnWriteArrayList<>();
        private long number;

        private Input(String leader) throws IOException {
            inputs.add(this);
            session = connect(leader).open(clientId).getSessionId();
        }

        private RawConnection connect(String node) throws IOException {
            RawConnection connection =
                    new RawConnection(nodes.get(node).config().self().clientAddress());
            connections.add(connection);
            return connection;
        }

        /** Submits an input, and waits for the answer. */
        void submit(String node) {
            submit(node, "from " + clientId);
        }

        private void submit(String node, String text) {
            await(() -> !parts(node).log().isLeader() || nodes.get(node).isLeaderReady());
            await(send(node, text)::isDone);
        }

        /** Submits an input, and waits until {@code witness} has executed it. */
        void submitUnanswered(String node, String witness) {
            long before = sequence(witness);
            send(node, "from " + clientId);
            await(() -> sequence(witness) > before);
        }

        private Future<?> send(String node, String text) {
            long request = ++number;
            return async(() -> {
                Outcome outcome = connect(node).submit(clientId, session, request, text);
                return outcome.getKind() == OutcomeKind.EXECUTED && acknowledged.add(outcome.getSequence());
            });
        }

        private void close() throws IOException {
            for (RawConnection connection : connections) {
                connection.close();
            }
        }
    }

    private long sequence(String node) {
        return parts(node).execution().mostAdvanced().progress().sequence();
    }

    /**
     * Heals the network and checks that no node has stopped, that the group serves, that all instances reach the same
     * state, and that no acknowledged input has lost its sequence to another.
     */
    void healAndCheck() throws Exception {
        requireOneLeaderPerTerm();
        links.heal();
        Input last = submitLast();
        long lastSequence = last.acknowledged.get(0);
        require("all instances have the same state", () -> {
            List<List<Long>> states = nodes.keySet().stream()
                    .flatMap(node -> parts(node).execution().instances().stream())
                    .map(instance -> instance.isTrusted()
                            ? List.of(
                                    instance.progress().sequence(),
                                    instance.progress().chainDigest())
                            : List.of(-1L))
                    .distinct()
                    .toList();
            return states.size() == 1 && states.get(0).get(0) >= lastSequence;
        });
        require(
                "all nodes have stored their members",
                () -> nodes.keySet().stream().allMatch(this::hasStoredMembers));
        List<Long> sequences = new ArrayList<>();
        for (Input input : inputs) {
            input.close();
            sequences.addAll(input.acknowledged);
        }
        inputs.clear();
        assertThat(sequences)
                .as("the sequences of the acknowledged inputs")
                .doesNotHaveDuplicates()
                .allMatch(sequence -> checkedSequence < sequence && sequence <= lastSequence);
        checkedSequence = lastSequence;
    }

    private boolean hasStoredMembers(String node) {
        RaftServer.Division division = parts(node).log().division();
        try {
            RaftConfiguration stored = ((RaftStorageImpl) division.getRaftStorage()).readRaftConfiguration();
            return stored != null
                    && stored.getLogEntryIndex() == division.getRaftConf().getLogEntryIndex();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void requireOneLeaderPerTerm() {
        List<Long> terms = new ArrayList<>();
        for (String node : nodes.keySet()) {
            RatisReplica log = parts(node).log();
            synchronized (log.division()) {
                if (log.isLeader()) {
                    terms.add(log.term());
                }
            }
        }
        assertThat(terms).as("the terms of the leaders").doesNotHaveDuplicates();
    }

    private Input submitLast() throws Exception {
        long deadlineNanos = System.nanoTime() + TestGroup.TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            requireRunning();
            steerFor(RETRY);
            await(() -> nodes.keySet().stream()
                    .noneMatch(node -> parts(node).log().division().getInfo().isCandidate()));
            long term = nodes.keySet().stream()
                    .mapToLong(node -> parts(node).log().term())
                    .max()
                    .orElseThrow();
            String leader = nodes.keySet().stream()
                    .filter(node ->
                            parts(node).log().isLeader() && parts(node).log().term() == term)
                    .findAny()
                    .orElse(null);
            if (leader == null) {
                elect();
                continue;
            }
            await(() ->
                    nodes.get(leader).isLeaderReady() || !parts(leader).log().isLeader());
            Future<Input> opened = async(() -> new Input(leader));
            await(() -> opened.isDone() || !parts(leader).log().isLeader());
            if (opened.isDone() && !opened.isCancelled()) {
                Input last = opened.get();
                last.submit(leader);
                if (!last.acknowledged.isEmpty()) {
                    return last;
                }
            }
        }
        throw new AssertionError("the group does not serve: " + this);
    }

    /** Stands in for the timers: the follower with the best log campaigns, which also deposes a stale leader. */
    private void elect() throws Exception {
        String best = nodes.keySet().stream()
                .max(Comparator.comparing((String node) -> !parts(node).log().isLeader())
                        .thenComparing(node -> parts(node).log().lastEntry())
                        .thenComparingLong(node -> parts(node).log().term()))
                .orElseThrow();
        await(parts(best).group().peers()::isFitToLead);
        becomeCandidate(best, true);
    }

    private void require(String what, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + TestGroup.TIMEOUT.toNanos();
        do {
            requireRunning();
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("did not come about: " + what + ": " + this);
            }
            LockSupport.parkNanos(1_000_000);
        } while (!condition.getAsBoolean());
    }

    private void requireRunning() {
        nodes.forEach((id, node) -> {
            CompletableFuture<Throwable> end = node.termination().handle((done, failure) -> failure);
            if (end.isDone()) {
                throw new AssertionError("a node has stopped: node=" + id + ", " + end.join(), end.join());
            }
        });
    }

    @Override
    public String toString() {
        return nodes.keySet().stream()
                .map(node -> "\n    " + parts(node).log().division() + ", sequence=" + sequence(node))
                .collect(Collectors.joining());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Input input : inputs) {
            input.close();
        }
        nodes.keySet().forEach(this::isolate); // or the leader would transfer its leadership
        nodes.values().forEach(node -> threads.execute(node::close));
        threads.shutdown();
        threads.awaitTermination(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        links.close();
    }
}
