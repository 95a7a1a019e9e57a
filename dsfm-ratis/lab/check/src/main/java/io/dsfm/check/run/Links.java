package io.dsfm.check.run;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.wire.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The network of a group. Every connection between two nodes, or from a client to a node, crosses a {@link Relay}. A client
 * is on the side of one node, and reaches only what that node reaches.
 *
 * <p>A silent partition holds bytes back until it is healed, as TCP's retransmission would. A closed partition ends the
 * connections, and an isolated node then refuses new ones, like a node that is down.
 *
 * <p>Threading: any thread.
 */
final class Links implements AutoCloseable {

    private static final String LOOPBACK = "127.0.0.1";

    private final List<String> nodes;
    /** The addresses at which the nodes really listen. */
    private final Map<String, NodeConfig.Member> located = new ConcurrentHashMap<>();

    private final Map<String, Relay> raftRelays = new LinkedHashMap<>();
    /** By the client's side and the node that it calls. */
    private final Map<Partition.Link, Relay> clientRelays = new LinkedHashMap<>();

    private Partition partition = Partition.NONE;
    private boolean isPartitionClosed;
    private List<String> down = List.of();

    Links(List<String> nodes) throws IOException {
        this.nodes = nodes;
        for (String node : nodes) {
            raftRelays.put(
                    node,
                    new Relay(
                            this::awaitOpen,
                            freeAddress(),
                            null,
                            node,
                            () -> member(node).map(NodeConfig.Member::raftAddress)));
            for (String side : nodes) {
                Relay relay = new Relay(
                        this::awaitOpen,
                        freeAddress(),
                        side,
                        node,
                        () -> member(node).map(NodeConfig.Member::clientAddress));
                clientRelays.put(new Partition.Link(side, node), relay);
            }
        }
        try {
            for (Relay relay : relays()) {
                relay.listen();
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private static InetSocketAddress freeAddress() {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
    }

    private List<Relay> relays() {
        return Stream.concat(raftRelays.values().stream(), clientRelays.values().stream())
                .toList();
    }

    private Optional<NodeConfig.Member> member(String node) {
        return Optional.ofNullable(located.get(node));
    }

    /** Tells the relays where a node listens. */
    void locate(NodeConfig.Member node) {
        located.put(node.node(), node);
    }

    /** Returns the address at which the other nodes must call a node. */
    HostPort raftAddress(String node) {
        return new HostPort(
                LOOPBACK, Objects.requireNonNull(raftRelays.get(node)).port());
    }

    /** Returns the transport for the clients on a node's side. */
    Transport transport(String side) {
        Map<Integer, Integer> ports = new HashMap<>();
        for (NodeConfig.Member node : located.values()) {
            Relay relay = Objects.requireNonNull(clientRelays.get(new Partition.Link(side, node.node())));
            ports.put(node.clientAddress().port(), relay.port());
        }
        return new RelayTransport(ports);
    }

    synchronized void partition(Partition next, boolean isClosed) throws IOException {
        partition = next;
        isPartitionClosed = isClosed;
        update();
    }

    /** Sets the nodes whose processes do not exist. */
    synchronized void setDown(List<String> next) throws IOException {
        down = List.copyOf(next);
        update();
    }

    private void update() throws IOException {
        for (Map.Entry<String, Relay> relay : raftRelays.entrySet()) {
            if (refuses(relay.getKey())) {
                relay.getValue().stopListening();
            } else {
                relay.getValue().listen();
            }
        }
        if (isPartitionClosed) {
            relays().forEach(relay -> relay.closeConnections(partition));
        }
        notifyAll();
    }

    private boolean refuses(String node) {
        boolean isIsolated = nodes.stream().allMatch(other -> other.equals(node) || partition.cuts(other, node));
        return down.contains(node) || (isPartitionClosed && isIsolated);
    }

    private synchronized void awaitOpen(String source, String destination) throws IOException, InterruptedException {
        while (partition.cuts(source, destination)) {
            if (isPartitionClosed) {
                throw new IOException("the link is closed: from=" + source + ", to=" + destination);
            }
            wait();
        }
    }

    @Override
    public synchronized void close() {
        partition = Partition.NONE;
        notifyAll();
        relays().forEach(Relay::close);
    }
}
