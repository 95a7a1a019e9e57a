package io.dsfm.check.run;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.network.peer.Greeting;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the TCP connections to one port of a node, as far as a {@link Gate} allows.
 *
 * <p>Threading: its owner calls it under a lock. A thread accepts connections, and each has two more, one per direction.
 */
public final class Relay {

    private static final int BUFFER_BYTES = 16 << 10;

    /** Decides which links are open. */
    public interface Gate {

        /** Waits while a link is silent, and throws if it is closed. */
        void awaitOpen(String source, String destination) throws IOException, InterruptedException;
    }

    private record Connection(String source, Socket caller, Socket callee) {

        void close() {
            closeQuietly(caller);
            closeQuietly(callee);
        }
    }

    private final Gate gate;
    private final InetSocketAddress listenAddress;
    private final @Nullable String side;
    private final String node;
    private final Supplier<Optional<HostPort>> address;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private @Nullable ServerSocket listener;
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

    /**
     * Creates a relay that does not listen yet.
     *
     * @param side the side of the clients that use it; null if nodes do, which name themselves in their first frame
     * @param address where the node listens, once that is known
     */
    public Relay(
            Gate gate,
            InetSocketAddress listenAddress,
            @Nullable String side,
            String node,
            Supplier<Optional<HostPort>> address) {
        this.gate = gate;
        this.listenAddress = listenAddress;
        this.side = side;
        this.node = node;
        this.address = address;
    }

    int port() {
        return listenAddress.getPort();
    }

    public void listen() throws IOException {
        if (listener != null) {
            return;
        }
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(listenAddress);
        } catch (IOException e) {
            socket.close();
            throw new IOException("another process has taken a port of the check, so repeat it: port=" + port(), e);
        }
        listener = socket;
        stopped = CompletableFuture.runAsync(() -> accept(socket), task -> Daemons.start("relay-accept", task));
    }

    public void stopListening() {
        if (listener != null) {
            closeQuietly(listener);
            listener = null;
            stopped.join(); // the port stays open until its thread has left accept()
        }
    }

    /** Ends the connections that a partition cuts. */
    public void closeConnections(Partition partition) {
        connections.stream()
                .filter(connection -> partition.cuts(connection.source(), node))
                .forEach(Connection::close);
    }

    public void close() {
        stopListening();
        connections.forEach(Connection::close);
    }

    private void accept(ServerSocket socket) {
        try {
            while (true) {
                Socket caller = socket.accept();
                Daemons.start("relay-forward", () -> serve(caller));
            }
        } catch (IOException e) {
            // The relay has stopped listening.
        }
    }

    private void serve(Socket caller) {
        try (caller;
                Socket callee = new Socket()) {
            Greeting greeting = side == null ? Greeting.read(caller.getInputStream()) : new Greeting(side, new byte[0]);
            Connection connection = new Connection(greeting.sender(), caller, callee);
            connections.add(connection);
            try {
                forward(connection, greeting.bytes());
            } finally {
                connections.remove(connection);
            }
        } catch (IOException | InterruptedException e) {
            // The node is down or the link is closed, which the caller learns from the end of its connection.
        }
    }

    private void forward(Connection connection, byte[] first) throws IOException, InterruptedException {
        gate.awaitOpen(connection.source(), node);
        HostPort target = address.get().orElseThrow(() -> new IOException("the node has no address yet"));
        connection.callee().connect(new InetSocketAddress(target.host(), target.port()));
        connection.callee().setTcpNoDelay(true);
        connection.caller().setTcpNoDelay(true);
        connection.callee().getOutputStream().write(first);
        Daemons.start("relay-back", () -> copy(connection.callee(), node, connection.caller(), connection.source()));
        copy(connection.caller(), connection.source(), connection.callee(), node);
    }

    /** Copies one direction. Its end closes both sockets, and a silent link delays that too. */
    private void copy(Socket from, String source, Socket to, String destination) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            while (true) {
                int length = read(from, buffer);
                gate.awaitOpen(source, destination);
                if (length < 0) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException | InterruptedException e) {
            // The other end has gone, or the link is closed.
        }
    }

    /** Treats a reset like the end of the stream. */
    private static int read(Socket socket, byte[] buffer) {
        try {
            return socket.getInputStream().read(buffer);
        } catch (IOException e) {
            return -1;
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // It is unusable either way.
        }
    }
}
