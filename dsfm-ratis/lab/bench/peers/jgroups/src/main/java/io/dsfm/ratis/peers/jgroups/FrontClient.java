package io.dsfm.ratis.peers.jgroups;

import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Sends requests to the leader's {@link FrontServer}, and queues them while there is no leader. */
final class FrontClient implements ClusterClient {

    private static final int RETRY_MILLIS = 10;
    private static final int CONNECT_MILLIS = 500;

    private record Request(byte[] body, CompletableFuture<byte[]> answer) {}

    private final List<InetSocketAddress> nodes;
    private final long silenceNanos;
    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
    /** The connection to the presumed leader. */
    private volatile @Nullable Connection connection;

    private volatile int suggestedLeader = -1;
    private volatile boolean closed;

    /** The client leaves a node that has answered none of its requests for {@code silenceMillis}. */
    FrontClient(List<InetSocketAddress> nodes, int silenceMillis) {
        this.silenceNanos = TimeUnit.MILLISECONDS.toNanos(silenceMillis);
        this.nodes = nodes;
        Daemons.start("leader search", this::searchLeader);
    }

    private void searchLeader() {
        try {
            for (int next = 0; !closed; next = (next + 1) % nodes.size()) {
                connect(suggestedLeader >= 0 ? suggestedLeader : next);
                for (Connection leader = connection; leader != null; leader = connection) {
                    leader.closeIfSilent();
                    sendWaiting();
                    Thread.sleep(RETRY_MILLIS);
                }
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sendWaiting() {
        for (int i = waiting.size(); i > 0; i--) {
            sendOrQueue(waiting.remove());
        }
    }

    private void sendOrQueue(Request request) {
        Connection leader = connection;
        if (leader == null) {
            waiting.add(request);
        } else {
            leader.send(request);
        }
    }

    /** Connects to a node. If it is not the leader, it will reject the first request. */
    private void connect(int node) {
        suggestedLeader = -1;
        Socket socket = new Socket();
        try {
            socket.connect(nodes.get(node), CONNECT_MILLIS);
            connection = new Connection(node, socket);
        } catch (IOException e) {
            // The node is down; the caller tries the next one.
        }
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] body) {
        Request request = new Request(body, new CompletableFuture<>());
        sendOrQueue(request);
        return request.answer();
    }

    private final class Connection implements Frames.Receiver {
        private final int node;
        private final Frames frames;
        private final AtomicLong numbers = new AtomicLong();
        private final Map<Long, Request> sent = new ConcurrentHashMap<>();
        private volatile boolean broken;
        private volatile long heardNanos = System.nanoTime();

        Connection(int node, Socket socket) throws IOException {
            this.node = node;
            this.frames = new Frames(socket);
            frames.start(this);
        }

        void closeIfSilent() {
            if (sent.isEmpty()) {
                heardNanos = System.nanoTime();
            } else if (System.nanoTime() - heardNanos > silenceNanos) {
                frames.close();
                closed();
            }
        }

        void send(Request request) {
            long number = numbers.incrementAndGet();
            sent.put(number, request);
            frames.send(number, Frames.REQUEST, request.body());
            if (broken) {
                failSent();
            }
        }

        @Override
        public void receive(Frames.Frame frame) {
            heardNanos = System.nanoTime();
            Request request = sent.remove(frame.number());
            if (request == null) {
                return; // the connection was given up
            }
            switch (frame.kind()) {
                case Frames.OUTPUT -> request.answer().complete(frame.body());
                case Frames.NOT_LEADER -> {
                    waiting.add(request);
                    suggestedLeader = frame.body()[0];
                    leave();
                }
                default -> request.answer().completeExceptionally(new IOException("unknown outcome"));
            }
        }

        private void leave() {
            if (connection == this) {
                connection = null;
            }
        }

        @Override
        public void closed() {
            leave();
            broken = true;
            failSent();
        }

        private void failSent() {
            for (Long number : List.copyOf(sent.keySet())) {
                Request request = sent.remove(number);
                if (request != null) {
                    request.answer().completeExceptionally(new IOException("the connection broke"));
                }
            }
        }
    }

    @Override
    public int leader() {
        Connection leader = connection;
        return leader == null ? -1 : leader.node;
    }

    @Override
    public void close() {
        closed = true;
        Connection leader = connection;
        if (leader != null) {
            leader.frames.close();
        }
    }
}
