package io.dsfm.ratis.node.warmup;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.thread.Daemons;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains a JVM for a {@link ClassArchive} by running a three-node group in this process, on loopback sockets and a scratch directory. The
 * group exercises every leader code path: election, replication, client requests, leadership transfer, reconnection,
 * and finally a leader crash with requests in flight.
 *
 * <p>Threading: any thread may call {@link #run}, which blocks for a few seconds.
 *
 * <p>Failure: a failed warm-up is logged.
 */
public final class WarmUp {

    /** The prefix of the log line that reports a failed warm-up. */
    static final String FAILED = "the warm-up failed";

    /** Training is retried because it can fail by chance, for example on a timeout. */
    static final int TRAINING_TRIES = 2;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String GROUP = "warm-up";
    private static final int NODES = 3;
    private static final int ROUNDS_MAX = 2 * NODES;
    private static final int TRANSFER_TRIES_MAX = 3 * NODES;
    /** Another process may take a port before the node binds it, for example another node that is warming up. */
    private static final int PORT_TRIES = 3;

    /** The number of requests in flight, which are resent after the leader crash. */
    private static final int INPUTS_PER_ROUND = 400;

    /** The number of unpipelined requests after each full window during a period of load. */
    private static final int SINGLE_INPUTS = 20;

    /** A period of load makes at least this many log entries, which is above the first JIT compiler's threshold. */
    private static final int MIN_ENTRIES = 300;

    private static final int INPUT_BYTES = 32;
    /** On an overloaded machine, a cold JVM has needed more than 5 s for its first election. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 2;
    public static final StateMachineCatalog CATALOG = new StateMachineCatalog(List.of(
            new WarmUpMachine.Provider(WarmUpMachine.Provider.RESTORED),
            new WarmUpMachine.Provider(WarmUpMachine.Provider.REVERTIBLE)));

    private final Path directory;
    private final Duration limit;
    private final Duration load;
    private final NodeConfig.Release release;
    private final @Nullable NodeTls tls;
    private final MemberSource memberSource;
    private final long startNanos = System.nanoTime();
    private final List<Member> nodes = new ArrayList<>();

    private record Member(Surroundings surroundings, DsfmNode node) {}

    interface MemberSource {
        List<NodeConfig.Member> next() throws IOException;
    }

    WarmUp(
            Path directory,
            Duration limit,
            Duration load,
            NodeConfig.Release release,
            @Nullable NodeTls tls,
            MemberSource memberSource) {
        this.memberSource = memberSource;
        this.directory = directory;
        this.limit = limit;
        this.load = load;
        this.release = release;
        this.tls = tls;
    }

    /**
     * Warms up this JVM.
     *
     * @param directory a scratch directory, which is created and deleted here
     * @param limit a soft time limit that applies once every node has been leader
     * @param load a period of load, so that the code that runs once per log entry gets compiled too
     * @param tls for all connections, set up for nodes in one process; null for plaintext
     * @return the number of leader changes; 0 if the warm-up failed
     */
    static int run(Path directory, Duration limit, Duration load, @Nullable NodeTls tls) throws InterruptedException {

        return new WarmUp(directory, limit, load, NodeConfig.Release.COVERED, tls, WarmUp::members).run();
    }

    /**
     * Like {@link #run(Path, Duration, Duration, NodeTls)}, for a JVM that is to profile a busy group.
     *
     * @param load how long to send requests
     * @return the number of leader changes; 0 if any part failed
     */
    public static int train(Path directory, Duration limit, Duration load, @Nullable NodeTls tls)
            throws InterruptedException {
        Duration half = load.dividedBy(2);
        int rounds = train(directory, limit, half, NodeConfig.Release.COVERED, tls);
        if (load.isZero() || rounds == 0) {
            return rounds;
        }
        // Train both release levels, because code compiled from one level's profile would be deoptimized at the other.
        int more = train(directory, limit, half, NodeConfig.Release.COMMITTED, tls);
        return more == 0 ? 0 : rounds + more;
    }

    private static int train(
            Path directory, Duration limit, Duration load, NodeConfig.Release release, @Nullable NodeTls tls)
            throws InterruptedException {
        int rounds = 0;
        for (int i = 0; i < TRAINING_TRIES && rounds == 0; i++) {
            rounds = new WarmUp(directory, limit, load, release, tls, WarmUp::members).run();
        }
        return rounds;
    }

    int run() throws InterruptedException {
        int rounds = 0;
        try {
            start();
            rounds = exercise();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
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
        List<Thread> closers = nodes.stream()
                .map(node -> Daemons.named("warm-up-end").newThread(node.node()::close))
                .toList();
        closers.forEach(Thread::start);
        try {
            awaitEnd(closers);
        } catch (InterruptedException e) {
            awaitEnd(closers); // otherwise the nodes would write while their directory is deleted
            throw e;
        } finally {
            try {
                FileTree.delete(directory);
            } catch (IOException e) {
                LOG.warn("cannot delete scratch directory: directory={}, {}", directory, e.toString());
            }
        }
    }

    /** Waits for the nodes to close. One that hangs is abandoned. */
    private static void awaitEnd(List<Thread> closers) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        for (Thread closer : closers) {
            TimeUnit.NANOSECONDS.timedJoin(closer, Math.max(1, deadlineNanos - System.nanoTime()));
            if (closer.isAlive()) {
                LOG.warn(
                        "the warm-up did not shut down within {} s; stuck at: {}",
                        CLOSE_TIMEOUT.toSeconds(),
                        Arrays.stream(closer.getStackTrace())
                                .map(StackTraceElement::toString)
                                .collect(Collectors.joining(" < ")));
                return;
            }
        }
    }

    private void start()
            throws IOException, ConfigException, DamagedDataException, NodeStartException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                start(memberSource.next());
                return;
            } catch (ConfigException | NodeStartException e) { // only the ports vary
                if (tries == PORT_TRIES) {
                    throw e;
                }
                LOG.debug("restarting the warm-up on other ports: {}", e.toString());
                cleanUp();
                nodes.clear();
            }
        }
    }

    private void start(List<NodeConfig.Member> members)
            throws IOException, ConfigException, DamagedDataException, NodeStartException {
        FileTree.delete(directory);
        Files.createDirectories(directory);
        for (NodeConfig.Member member : members) {
            NodeConfig config = config(members, member.node());
            Surroundings surroundings = Surroundings.ofSockets(config, tls).withOnly(config.limits());
            nodes.add(new Member(surroundings, DsfmNode.start(config, CATALOG, surroundings)));
        }
    }

    private int exercise() throws InterruptedException, ExecutionException, TimeoutException {
        List<HostPort> addresses = nodes.stream()
                .map(member -> member.node().config().self().clientAddress())
                .toList();
        try (GroupClient client =
                GroupClient.connect(new ClientOptions(addresses, GROUP, 1, INPUTS_PER_ROUND, TIMEOUT).with(client()))) {
            client.ready().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            int rounds = 0;
            for (int tries = 0; tries < TRANSFER_TRIES_MAX && needsRound(rounds); tries++) {
                await(submit(client, INPUTS_PER_ROUND));
                boolean isTransferred = transferLeadership();
                if (isTransferred) {
                    rounds++;
                }
            }
            sendLoad(client);
            LinkChurn churn = new LinkChurn(GROUP, addresses, client());
            churn.nodes(
                    nodes.stream().map(node -> node.surroundings().network()).toList());
            churn.clients();
            List<CompletableFuture<Result>> inFlight = submit(client, INPUTS_PER_ROUND);
            awaitLeader().surroundings().network().close(); // to its peers, this is a crash
            await(inFlight); // completed by the next leader
            return rounds + 1;
        }
    }

    private @Nullable ClientTls client() {
        return tls == null ? null : tls.clientOfItself();
    }

    private boolean isInTime() {
        return System.nanoTime() - startNanos < limit.toNanos();
    }

    /** Makes {@link #MIN_ENTRIES} entries. In the time that remains, alternates full windows and single requests. */
    private void sendLoad(GroupClient client) throws InterruptedException, ExecutionException, TimeoutException {
        if (load.isZero()) {
            return;
        }
        long endNanos = System.nanoTime() + load.toNanos();
        sendOneByOne(client, MIN_ENTRIES);
        while (System.nanoTime() - endNanos < 0) {
            await(submit(client, INPUTS_PER_ROUND));
            sendOneByOne(client, SINGLE_INPUTS);
        }
    }

    private static void sendOneByOne(GroupClient client, int inputs)
            throws InterruptedException, ExecutionException, TimeoutException {
        for (int i = 0; i < inputs; i++) {
            await(submit(client, 1));
        }
    }

    /** Every node leads once, and a second time if the time limit allows. */
    private boolean needsRound(int rounds) {
        return rounds < NODES || (rounds < ROUNDS_MAX && isInTime());
    }

    private static List<CompletableFuture<Result>> submit(GroupClient client, int inputs) {
        return Stream.generate(() -> client.submit(new byte[INPUT_BYTES]))
                .limit(inputs)
                .toList();
    }

    private static void await(List<CompletableFuture<Result>> results)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Transfers leadership to the next node. Returns false if that fails, as it may on a busy machine. */
    private boolean transferLeadership() throws InterruptedException, TimeoutException {
        Member leader = awaitLeader();
        Member next = nodes.get((nodes.indexOf(leader) + 1) % NODES);
        HostPort address = leader.node().config().self().clientAddress();
        try (NodeClient client = NodeClient.connect(address, GROUP, client(), TIMEOUT)) {
            client.transfer(next.node().config().node()).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            LOG.debug("leadership transfer failed during warm-up: {}", e.toString());
            return false;
        }
    }

    private Member awaitLeader() throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            for (Member node : nodes) {
                if (node.node().isLeaderReady()) {
                    return node;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new TimeoutException("the warm-up group elected no leader");
    }

    private NodeConfig config(List<NodeConfig.Member> members, String node) {
        // The real node may run either kind of state machine, so warm up both.
        String variant = node.equals(members.get(0).node())
                ? WarmUpMachine.Provider.RESTORED
                : WarmUpMachine.Provider.REVERTIBLE;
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

    /** Returns three members with free loopback ports. */
    public static List<NodeConfig.Member> members() throws IOException {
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
