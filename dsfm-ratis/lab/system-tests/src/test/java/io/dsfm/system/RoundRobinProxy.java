package io.dsfm.system;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A TCP load balancer on the loopback interface. Each connection goes to the next backend that accepts it. Use it for
 * callers that know one address for the whole group. The node module's {@code FaultyProxy} fails the link to one node.
 */
final class RoundRobinProxy implements AutoCloseable {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final List<Integer> backends;
    private final ServerSocket server = new ServerSocket(0, 256, LOOPBACK);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Map<Integer, CompletableFuture<Void>> muted = new ConcurrentHashMap<>();
    private int turn;

    RoundRobinProxy(List<Integer> backendPorts) throws IOException {
        backends = List.copyOf(backendPorts);
        threads.execute(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Discards all that a backend sends from now on. The future completes when the first bytes are lost. */
    CompletableFuture<Void> dropReplies(int backendPort) {
        return muted.computeIfAbsent(backendPort, port -> new CompletableFuture<>());
    }

    /** Closes the connections to a backend, which have lost bytes, and lets new connections work again. */
    void reset(int backendPort) {
        sockets.stream().filter(socket -> socket.getPort() == backendPort).forEach(RoundRobinProxy::close);
        muted.remove(backendPort);
    }

    private void accept() {
        try {
            while (true) {
                forward(server.accept());
            }
        } catch (IOException e) {
            sockets.forEach(RoundRobinProxy::close); // the proxy was closed
            threads.shutdown();
        }
    }

    private void forward(Socket client) {
        for (int attempt = 0; attempt < backends.size(); attempt++) {
            Socket backend;
            try {
                backend = new Socket(LOOPBACK, backends.get(turn++ % backends.size()));
            } catch (IOException e) {
                continue; // the node is down
            }
            sockets.addAll(List.of(client, backend));
            threads.execute(() -> copy(client, backend));
            threads.execute(() -> copy(backend, client));
            return;
        }
        close(client);
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[16 * 1024];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                CompletableFuture<Void> loss = muted.get(from.getPort());
                if (loss == null) {
                    to.getOutputStream().write(buffer, 0, count);
                } else {
                    loss.complete(null);
                }
            }
        } catch (IOException e) {
            // One side has gone, and the other sees its connection close.
        } finally {
            sockets.remove(from);
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // It is unusable either way.
        }
    }

    @Override
    public void close() {
        close(server);
    }
}
