package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.maelstrom.workload.store.StoreApplication;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.wire.LocalTransport;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wires together everything that starts with Maelstrom's {@code init}: the DSFM node, its peer network, and its client
 * sessions with the group.
 *
 * <p>Threading: messages arrive on one thread.
 */
final class GroupNode implements AutoCloseable {

    private static final String GROUP = "maelstrom";
    private static final int CLIENT_PORT = 1;
    private static final int RAFT_PORT = 2;
    private static final Duration MAX_DEADLINE = Duration.ofSeconds(60);
    /** Short, because leadership transfer is impossible once standard input has closed. */
    private static final Duration SHUTDOWN = Duration.ofMillis(100);

    private static final long CLIENTS_PER_MILLI = 1_024;
    private static final int ENTRY_BYTES = 2 << 20;
    private static final int MAX_NODES = 9;

    private final PeerRpc rpc;
    private final Tunnels tunnels;
    private final MaelstromNetwork network;
    private final DsfmNode node;
    private final GroupSession session;
    private final ApiPortSession apiPort;
    private final @Nullable ReadPhases readPhases;
    private final AdminClient admin;
    private final List<String> others;
    private final RequestHandler.Group operations;
    private volatile long clockOffsetMillis;

    /**
     * Starts the node, which restores its snapshot in the background while it exchanges messages.
     *
     * @param all all node ids, in the same order on every node, as {@link #requireGroup} accepts them
     * @param run higher than the run number of any earlier process of this node, and below 2^42; epoch milliseconds fit
     */
    GroupNode(String self, List<String> all, Path directory, long run, NodeOptions options, Outbox out)
            throws ConfigException, DamagedDataException, NodeStartException {
        others = all.stream().filter(id -> !id.equals(self)).toList();
        clockOffsetMillis = options.clockOffsetMillis();
        List<StateMachineProvider> variants = options.application().variants(all.indexOf(self));
        LocalTransport transport = new LocalTransport();
        rpc = new PeerRpc(self, others, run, options.hold(), new Router(), out);
        network = new MaelstromNetwork(self, rpc, options.answer());
        tunnels = new Tunnels(transport, new HostPort(self, CLIENT_PORT), run, rpc);
        try {
            node = DsfmNode.launch(
                    config(self, all, directory, variants, options),
                    options.isJoining(),
                    new StateMachineCatalog(variants),
                    new Surroundings(network, transport, this::wallClockNanos));
        } catch (ConfigException | DamagedDataException | NodeStartException | RuntimeException e) {
            tunnels.close();
            rpc.close();
            throw e;
        }
        others.forEach(other -> tunnels.open(other, new HostPort(other, CLIENT_PORT)));
        AtomicLong clientIds = new AtomicLong((run * all.size() + all.indexOf(self)) * CLIENTS_PER_MILLI);
        List<HostPort> addresses =
                all.stream().map(id -> member(id).clientAddress()).toList();
        Supplier<GroupClient> clients = () -> GroupClient.connect(
                new ClientOptions(addresses, GROUP, clientIds.incrementAndGet(), GroupSession.WINDOW, MAX_DEADLINE),
                transport);
        session = new GroupSession(clients, options.application()::mayBeRejection);
        apiPort = new ApiPortSession(clients);
        RequestHandler.Group paths = switch (options.client()) {
            case "java" -> session;
            case "api-port" -> apiPort;
            default -> new Alternation(List.of(session, apiPort));
        };
        readPhases = options.hasReadPhases() ? new ReadPhases(paths, rpc, others, this::setClosed) : null;
        admin = new AdminClient(transport, member(self).clientAddress());
        operations = readPhases == null ? paths : readPhases;
    }

    /** Throws {@link IllegalArgumentException} unless these nodes can form a group that includes {@code self}. */
    static void requireGroup(String self, List<String> all) {
        if (!all.contains(self) || all.size() > MAX_NODES) {
            throw new IllegalArgumentException("invalid node_ids: node=" + self + ", nodes=" + all + ", accepted: 1 to "
                    + MAX_NODES + " ids, including the node's own");
        }
    }

    /** A node with its addresses, which exist only inside the processes. */
    static NodeConfig.Member member(String id) {
        return new NodeConfig.Member(id, new HostPort(id, RAFT_PORT), new HostPort(id, CLIENT_PORT));
    }

    private static NodeConfig config(
            String self, List<String> all, Path directory, List<StateMachineProvider> variants, NodeOptions options) {
        NodeConfig.Limits limits = NodeConfig.Limits.DEFAULT;
        NodeConfig.Timeouts timeouts = NodeConfig.Timeouts.DEFAULT;
        List<String> members = options.members().isEmpty() ? all : options.members();
        NodeConfig config = new NodeConfig(
                GROUP,
                self,
                directory,
                members.stream().map(GroupNode::member).toList(),
                variants.get(0).application(),
                variants.stream().map(StateMachineProvider::variant).toList(),
                options.release(),
                options.arbiter(),
                timeouts.withElection(options.electionMin(), options.electionMax())
                        .withShutdown(SHUTDOWN),
                new NodeConfig.Limits(
                        RequestHandler.INPUT_BYTES,
                        StoreApplication.REPLY_BYTES,
                        ENTRY_BYTES,
                        limits.entryInputs(),
                        limits.entriesInFlight(),
                        limits.pendingInputs(),
                        limits.queuedInputs(),
                        limits.connections(),
                        2 * StoreApplication.REPLY_BYTES),
                new NodeConfig.Snapshots(
                        options.snapshotEntries(),
                        NodeConfig.Snapshots.DEFAULT.everyBytes(),
                        NodeConfig.Snapshots.DEFAULT.kept(),
                        options.segmentBytes()),
                NodeConfig.SessionLimits.DEFAULT);
        return config.with(config.network().withPriorities(options.fault().priorities(self, all.indexOf(self) == 0)));
    }

    void onPeerMessage(Message message) {
        rpc.onMessage(message);
    }

    /** The path by which the operations of Maelstrom's clients reach the group. */
    RequestHandler.Group operations() {
        return operations;
    }

    /** Closes the links to these peers, and opens all others. */
    void closeLinks(Collection<String> peers) {
        others.forEach(other -> setClosed(other, peers.contains(other)));
    }

    private void setClosed(String peer, boolean isClosed) {
        network.setClosed(peer, isClosed);
        tunnels.setClosed(peer, isClosed);
    }

    AdminClient admin() {
        return admin;
    }

    void setClock(long offsetMillis) {
        clockOffsetMillis = offsetMillis;
    }

    private long wallClockNanos() {
        return Surroundings.machineNanos() + clockOffsetMillis * 1_000_000;
    }

    boolean isLeaderReady() {
        return node.isLeaderReady();
    }

    boolean isFitToLead() {
        return node.isFitToLead();
    }

    CompletableFuture<Long> snapshot() {
        return node.snapshot();
    }

    /** Waits until the DSFM node stops. After its removal from the group, the process goes on as a client. */
    void awaitTermination() throws InterruptedException, NodeFailedException, NodeStartException {
        node.awaitRestored();
        node.awaitTermination();
        node.close();
    }

    @Override
    public void close() {
        if (readPhases != null) {
            readPhases.close();
        }
        apiPort.close();
        session.close();
        tunnels.close();
        rpc.close();
        node.close();
    }

    private final class Router implements PeerRpc.Receiver {
        @Override
        public CompletableFuture<byte[]> onAsk(String from, String method, byte[] data) {
            return switch (method) {
                case Tunnels.METHOD -> tunnels.onChunk(from, data);
                case ReadPhases.METHOD -> CompletableFuture.completedFuture(data);
                default -> network.onAsk(from, method, data);
            };
        }

        @Override
        public void onTell(String from, String method, byte[] data) {
            network.onTell(from, method, data);
        }
    }
}
