package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy in front of one port of a node, for its clients or its peers. It cuts connections, or holds what goes
 * through them, as a suspended process does. While the node is down, new connections are reset.
 *
 * <p>Threading: any; two threads for each connection.
 */
public final class FaultyProxy implements AutoCloseable {

    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final int target;
    private final AtomicInteger accepted = new AtomicInteger();
    private volatile long answerMillis;
    private boolean held;

    public FaultyProxy(int target) {
        this.target = target;
        try {
            server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", server.getLocalPort());
    }

    /** How many connections there have been. */
    public int accepted() {
        return accepted.get();
    }

    /** Counts connections from zero again. */
    public void resetAccepted() {
        accepted.set(0);
    }

    /** Resets all connections that are open now, and returns the number of their sockets, two for each. */
    public int cut() {
        List<Socket> open = List.copyOf(sockets);
        open.forEach(FaultyProxy::closeQuietly);
        return open.size();
    }

    /** On each connection that is made from now on, the node's first answer takes so long. */
    public void answerLate(Duration delay) {
        answerMillis = delay.toMillis();
    }

    /** Nothing goes through until {@link #resume}; connections are still accepted. */
    public synchronized void hold() {
        held = true;
    }

    public synchronized void resume() {
        held = false;
        notifyAll();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                accepted.incrementAndGet();
                connect(client);
            }
        } catch (IOException e) {
            if (!server.isClosed()) {
                throw new UncheckedIOException("the proxy takes no more connections: target=" + target, e);
            }
        }
    }

    private void connect(Socket client) {
        try {
            client.setTcpNoDelay(true);
            Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
            node.setTcpNoDelay(true);
            sockets.add(client);
            sockets.add(node);
            start(() -> forward(client, node, 0));
            start(() -> forward(node, client, answerMillis));
        } catch (IOException e) {
            closeQuietly(client); // the node is down
        }
    }

    private void forward(Socket from, Socket to, long delayMillis) {
        byte[] buffer = new byte[8 << 10];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            int read = in.read(buffer);
            TimeUnit.MILLISECONDS.sleep(delayMillis);
            for (; read >= 0; read = in.read(buffer)) {
                awaitNotHeld();
                out.write(buffer, 0, read);
            }
        } catch (IOException e) {
            // One end has closed the connection, or it was cut: the other end hears of it.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            sockets.remove(from);
        }
    }

    private synchronized void awaitNotHeld() throws InterruptedException {
        while (held) {
            wait();
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // Its other end was quicker.
        }
    }

    @Override
    public void close() {
        resume();
        cut();
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
