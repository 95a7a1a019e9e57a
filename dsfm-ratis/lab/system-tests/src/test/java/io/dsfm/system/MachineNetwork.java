package io.dsfm.system;

import io.dsfm.check.run.Relay;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.harness.fault.Partition.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The network between machines that host nodes of one or more shards. It sends every connection from a machine through a {@link Relay}.
 *
 * <p>A relay must know the calling machine, but all machines use the same addresses, which they also learn from each other. So the
 * addresses name the host {@code localhost}, which each machine resolves to a loopback address of its own, where its relays listen.
 * The test and the commands resolve the name as usual, and reach every node directly.
 *
 * <p>Threading: any thread.
 */
final class MachineNetwork implements AutoCloseable {

    static final String HOST = "localhost";
    private static final String DIRECT_HOST = "127.0.0.1";

    /** A node's Raft port or client port. */
    record Port(String shard, String machine, boolean isRaft, int number) {

        String name() {
            return machine + ":" + number;
        }
    }

    private record Route(String caller, Port port, Relay relay) {}

    private final List<String> machines;
    private final List<Port> ports;
    private final List<Route> routes = new ArrayList<>();
    private final Set<String> up = new HashSet<>();

    /** Its links connect a machine and a port's name. */
    private Partition partition = Partition.NONE;

    private boolean isPartitionClosed;

    MachineNetwork(List<String> machines, List<Port> ports) {
        this.machines = machines;
        this.ports = ports;
        for (Port port : ports) {
            Optional<HostPort> target = Optional.of(new HostPort(DIRECT_HOST, port.number()));
            for (String caller : machines) {
                InetSocketAddress address = new InetSocketAddress(relayHost(caller), port.number());
                routes.add(new Route(
                        caller, port, new Relay(this::awaitOpen, address, caller, port.name(), () -> target)));
            }
        }
    }

    private String relayHost(String machine) {
        return "127.0.0." + (11 + machines.indexOf(machine));
    }

    /** Returns the file that the machine's JVM must get as {@code jdk.net.hosts.file}. */
    String hostsFile(String machine) {
        return relayHost(machine) + " " + HOST + "\n";
    }

    synchronized void setUp(String machine, boolean isUp) throws IOException {
        if (isUp) {
            up.add(machine);
        } else {
            up.remove(machine);
        }
        updateListeners();
    }

    /** A machine that is down refuses connections, and so does a closed link. */
    private void updateListeners() throws IOException {
        for (Route route : routes) {
            boolean isClosed = isPartitionClosed
                    && partition.cuts(route.caller(), route.port().name());
            if (up.contains(route.port().machine()) && !isClosed) {
                route.relay().listen();
            } else {
                route.relay().stopListening();
            }
        }
    }

    /** Applies a partition of the machines to all their ports. */
    void partition(Partition ofMachines, boolean isClosed) throws IOException {
        cut(
                (machine, port) -> ofMachines.cuts(machine, port.machine()),
                (machine, port) -> ofMachines.cuts(port.machine(), machine),
                isClosed);
    }

    /** Closes the connections from all machines to these ports, even from a port's own machine. */
    void block(Predicate<Port> blocked) throws IOException {
        cut((machine, port) -> blocked.test(port), (machine, port) -> blocked.test(port), true);
    }

    /** Lets requests reach these ports, but holds their responses back. */
    void mute(Predicate<Port> muted) throws IOException {
        cut((machine, port) -> false, (machine, port) -> muted.test(port), false);
    }

    void heal() throws IOException {
        block(port -> false);
    }

    private synchronized void cut(
            BiPredicate<String, Port> requests, BiPredicate<String, Port> responses, boolean isClosed)
            throws IOException {
        Set<Link> links = new HashSet<>();
        for (Port port : ports) {
            for (String machine : machines) {
                if (requests.test(machine, port)) {
                    links.add(new Link(machine, port.name()));
                }
                if (responses.test(machine, port)) {
                    links.add(new Link(port.name(), machine));
                }
            }
        }
        partition = new Partition("of ports", links);
        isPartitionClosed = isClosed;
        updateListeners();
        if (isClosed) {
            routes.forEach(route -> route.relay().closeConnections(partition));
        }
        notifyAll();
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
        routes.forEach(route -> route.relay().close());
    }
}
