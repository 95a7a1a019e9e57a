package io.dsfm.ratis.warmup;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.FileTree;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms a JVM up that has just started: a group of three nodes in this process, on a scratch directory and over loopback
 * sockets, goes through everything that a leader does. It elects, replicates, answers a client, transfers its leadership,
 * loses links and clients, and at last loses its leader with requests in flight. A follower never runs most of that code, so
 * that without a warm-up all of it would be loaded and interpreted during the first takeover, which would take some hundred
 * milliseconds longer.
 *
 * <p>Threading: {@link #run} by any thread; it blocks for some seconds at most.
 *
 * <p>Failure: a warm-up that fails is logged, and the node starts without it.
 */
public final class WarmUp {

    /** How the line in the log begins that says why. */
    static final String FAILED = "the warm-up failed";

    /** A scratch group can fail by chance, as when another program takes one of its ports. */
    static final int TRAINING_TRIES = 2;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String GROUP = "warm-up";
    private static final int NODES = 3;
    /** So many requests are in flight at once, and are resent when the leader is lost. */
    private static final int INPUTS_PER_ROUND = 400;

    /** So many requests, each on its own, follow a full window in a {@link #train training}. */
    private static final int LONE_INPUTS = 20;

    private static final int INPUT_BYTES = 32;
    /** A cold JVM among others, twenty threads to two processors, needed more than 5 s for its first election. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration END_PATIENCE = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 2;
    private static final StateMachineCatalog CATALOG = new StateMachineCatalog(List.of(
            new WarmUpMachine.Provider(WarmUpMachine.Provider.RESTORED),
            new WarmUpMachine.Provider(WarmUpMachine.Provider.UNDOING)));

    private final Path directory;
    private final Duration limit;
    private final Duration load;
    private final NodeConfig.Release release;
    private final @Nullable NodeTls tls;
    private final long startNanos = System.nanoTime();
    private final List<Member> nodes = new ArrayList<>();

    /** A node, and the surroundings that it was started with. */
    private record Member(Surroundings surroundings, DsfmNode node) {}

    private WarmUp(Path directory, Duration limit, Duration load, NodeConfig.Release release, @Nullable NodeTls tls) {
        this.directory = directory;
        this.limit = limit;
        this.load = load;
        this.release = release;
        this.tls = tls;
    }

    /**
     * Warms this JVM up without TLS; otherwise like {@link #run(Path, Duration, NodeTls)}.
     */
    public static int run(Path directory, Duration limit) throws InterruptedException {
        return run(directory, limit, null);
    }

    /**
     * Warms this JVM up.
     *
     * @param directory a scratch directory; created here, and deleted at the end
     * @param limit about how long it may take once every node has led; it ends sooner when everything has been done a few times
     * @param tls for all connections of these nodes, made for nodes that share this process; null for none
     * @return how often the leadership passed to another node; 0 if the warm-up failed
     */
    public static int run(Path directory, Duration limit, @Nullable NodeTls tls) throws InterruptedException {
        LOG.info("warming up for some seconds, with what a leader does; --no-warm-up starts without");
        return new WarmUp(directory, limit, Duration.ZERO, NodeConfig.Release.COVERED, tls).run();
    }

    /**
     * The same with requests for some time, so that the JVM can write down which methods a busy group spends its time in.
     *
     * @param load how long the requests go on
     * @return how often the leadership passed to another node; 0 if any part failed
     */
    public static int train(Path directory, Duration limit, Duration load, @Nullable NodeTls tls)
            throws InterruptedException {
        Duration half = load.dividedBy(2);
        int rounds = train(directory, limit, half, NodeConfig.Release.COVERED, tls);
        if (load.isZero() || rounds == 0) {
            return rounds;
        }
        // Code that is compiled from the profile of one level alone is thrown away at the other.
        int more = train(directory, limit, half, NodeConfig.Release.COMMITTED, tls);
        return more == 0 ? 0 : rounds + more;
    }

    private static int train(
            Path directory, Duration limit, Duration load, NodeConfig.Release release, @Nullable NodeTls tls)
            throws InterruptedException {
        int rounds = 0;
        for (int i = 0; i < TRAINING_TRIES && rounds == 0; i++) {
            rounds = new WarmUp(directory, limit, load, release, tls).run();
        }
        return rounds;
    }

    private int run() throws InterruptedException {
        int rounds = 0;
        try {
            FileTree.delete(directory);
            Files.createDirectories(directory);
            rounds = practise();
        } catch (IOException
                | ConfigException
                | DamagedDataException
                | NodeStartException
                | ExecutionException
                | TimeoutException
                | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("in the warm-up: " + e);
            }
            LOG.warn(FAILED + ": {}", e.toString());
        } finally {
            cleanUp();
        }
        if (rounds > 0) {
            LOG.info(
                    "warmed up: rounds={}, tookMillis={}",
                    rounds,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        }
        return rounds;
    }

    private void cleanUp() throws InterruptedException {
        List<Thread> closers = closeAll();
        try {
            awaitEnd(closers);
        } catch (InterruptedException e) {
            awaitEnd(closers); // or they would write while their directory is removed
            throw e;
        } finally {
            try {
                FileTree.delete(directory);
            } catch (IOException e) {
                LOG.warn("a scratch directory was not removed: directory={}, {}", directory, e.toString());
            }
        }
    }

    /** Begins to close the nodes, all at once. */
    private List<Thread> closeAll() {
        List<Thread> closers = new ArrayList<>();
        for (Member node : nodes) {
            Thread closer = new Thread(node.node()::close, "warm-up-end");
            closer.setDaemon(true);
            closer.start();
            closers.add(closer);
        }
        return closers;
    }

    /** One that does not end in time, as should never happen, is left running: the node that is to be started does not wait for it. */
    private static void awaitEnd(List<Thread> closers) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + END_PATIENCE.toNanos();
        for (Thread closer : closers) {
            TimeUnit.NANOSECONDS.timedJoin(closer, Math.max(1, deadlineNanos - System.nanoTime()));
            if (closer.isAlive()) {
                LOG.warn(
                        "the warm-up did not end within {} s, the node starts all the same; it was at: {}",
                        END_PATIENCE.toSeconds(),
                        Arrays.stream(closer.getStackTrace())
                                .map(StackTraceElement::toString)
                                .collect(Collectors.joining(" < ")));
                return;
            }
        }
    }

    private int practise()
            throws IOException, ConfigException, DamagedDataException, NodeStartException, InterruptedException,
                    ExecutionException, TimeoutException {
        List<NodeConfig.Member> members = members();
        for (NodeConfig.Member member : members) {
            NodeConfig config = config(members, member.node());
            Surroundings surroundings = Surroundings.ofSockets(config, tls);
            nodes.add(new Member(surroundings, DsfmNode.start(config, CATALOG, surroundings)));
        }
        List<HostPort> addresses =
                members.stream().map(NodeConfig.Member::clientAddress).toList();
        try (GroupClient client = GroupClient.connect(
                new ClientOptions(addresses, GROUP, 1, INPUTS_PER_ROUND, PATIENCE).with(client()))) {
            client.ready().get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            int rounds = 0;
            int tries = 0;
            while (rounds < NODES * 2 && tries++ < NODES * 3 && (rounds < NODES || isInTime())) {
                await(submit(client, INPUTS_PER_ROUND));
                rounds += handOver() ? 1 : 0;
            }
            work(client);
            LinkChurn churn = new LinkChurn(GROUP, addresses, client());
            churn.nodes(
                    nodes.stream().map(node -> node.surroundings().network()).toList());
            churn.clients();
            List<CompletableFuture<Result>> underWay = submit(client, INPUTS_PER_ROUND);
            die(awaitLeader());
            await(underWay); // which another has answered
            return rounds + 1;
        }
    }

    private @Nullable ClientTls client() {
        return tls == null ? null : tls.clientOfItself();
    }

    private boolean isInTime() {
        return System.nanoTime() - startNanos < limit.toNanos();
    }

    /** Sends requests by windows and one by one, as the groups do that this JVM is prepared for. */
    private void work(GroupClient client) throws InterruptedException, ExecutionException, TimeoutException {
        long endNanos = System.nanoTime() + load.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            await(submit(client, INPUTS_PER_ROUND));
            for (int i = 0; i < LONE_INPUTS; i++) {
                await(submit(client, 1));
            }
        }
    }

    private static List<CompletableFuture<Result>> submit(GroupClient client, int inputs) {
        List<CompletableFuture<Result>> underWay = new ArrayList<>();
        for (int i = 0; i < inputs; i++) {
            underWay.add(client.submit(new byte[INPUT_BYTES]));
        }
        return underWay;
    }

    private static void await(List<CompletableFuture<Result>> results)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Closes all links of a node and the socket it listens on, as when its process is killed. */
    private static void die(Member node) {
        node.surroundings().network().close();
    }

    /**
     * Transfers the leadership to the next node, so that each leads in turn; gives whether that succeeded, which it may
     * not on a busy machine.
     */
    private boolean handOver() throws InterruptedException, TimeoutException {
        Member leader = awaitLeader();
        Member next = nodes.get((nodes.indexOf(leader) + 1) % NODES);
        HostPort address = leader.node().config().self().clientAddress();
        try (NodeClient client = NodeClient.connect(address, GROUP, client(), PATIENCE)) {
            client.transfer(next.node().config().node()).get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            LOG.debug("the warm-up's leadership was not handed over: {}", e.toString());
            return false;
        }
    }

    private Member awaitLeader() throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            for (Member node : nodes) {
                if (node.node().isLeaderReady()) {
                    return node;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new TimeoutException("nobody leads the warm-up");
    }

    private NodeConfig config(List<NodeConfig.Member> members, String node) {
        // Which kind this JVM's node is going to run is not known here.
        String variant =
                node.equals(members.get(0).node()) ? WarmUpMachine.Provider.RESTORED : WarmUpMachine.Provider.UNDOING;
        return new NodeConfig(
                GROUP,
                node,
                directory.resolve(node),
                members,
                WarmUpMachine.Provider.APPLICATION,
                List.of(variant),
                release,
                NodeConfig.Arbitration.DEFAULT,
                NodeConfig.Timeouts.DEFAULT
                        .withElection(Duration.ofMillis(150), Duration.ofMillis(300))
                        .withShutdown(Duration.ofMillis(100)),
                NodeConfig.Limits.DEFAULT,
                NodeConfig.Snapshots.DEFAULT,
                NodeConfig.SessionLimits.DEFAULT);
    }

    private static List<NodeConfig.Member> members() throws IOException {
        List<ServerSocket> reserved = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * NODES; i++) {
                reserved.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            List<NodeConfig.Member> members = new ArrayList<>();
            for (int i = 0; i < NODES; i++) {
                members.add(new NodeConfig.Member(
                        "warm-up-" + (i + 1), address(reserved.get(2 * i)), address(reserved.get(2 * i + 1))));
            }
            return members;
        } finally {
            for (ServerSocket socket : reserved) {
                socket.close();
            }
        }
    }

    private static HostPort address(ServerSocket socket) {
        return new HostPort(socket.getInetAddress().getHostAddress(), socket.getLocalPort());
    }
}
