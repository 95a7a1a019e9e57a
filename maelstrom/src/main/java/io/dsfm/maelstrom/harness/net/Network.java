package io.dsfm.maelstrom.harness.net;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.MalformedMessageException;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.harness.fault.Partition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network. Messages between nodes are subject to the configured faults. As in Maelstrom, messages between
 * clients and nodes are delivered immediately and reliably.
 *
 * <p>A message to an unknown id fails the run, because Maelstrom would stop reading from its sender. Messages to a
 * closed client, and messages between nodes while the receiver is down, are dropped. A client that calls a node which
 * is down, or has not yet answered {@code init}, immediately gets the definite error 1.
 *
 * <p>Threading: any thread may send. One internal thread delivers.
 */
public final class Network implements AutoCloseable {

    /** Messages in flight beyond this limit are dropped and counted. */
    public static final int MAX_IN_FLIGHT = 200_000;

    private static final Set<String> STARTUP_REQUESTS = Set.of("init", "dsfm_status");

    private final NetworkOptions options;
    private final long seed;
    private final AtomicReference<@Nullable String> error = new AtomicReference<>();
    private final DelayQueue<Flight> flights = new DelayQueue<>();
    private final Thread carrier;
    // Guarded by this.
    private final Map<String, LinkSimulator> links = new HashMap<>();
    private final Map<String, Consumer<Message>> endpoints = new HashMap<>();
    private final Set<String> known = new HashSet<>();
    private final Set<String> nodes = new HashSet<>();
    private final Set<String> serving = new HashSet<>();
    private int clients;
    private Partition partition = Partition.NONE;
    private long partitionedNanos;
    private long flapNanos;
    private SlowLinks slowLinks = SlowLinks.NONE;
    private long sequence;
    private boolean isClosed;
    private long delivered;
    private long lost;
    private long repeated;
    private long cut;
    private long undeliverable;
    private long overflowed;
    private long late;
    private @Nullable String firstLate;

    private record Flight(long dueNanos, long sequence, Message message) implements Delayed {
        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed delayed) {
            Flight other = (Flight) delayed;
            int byTime = Long.compare(dueNanos - other.dueNanos, 0);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /** Starts the delivery thread. */
    public Network(NetworkOptions options, long seed) {
        this.options = options;
        this.seed = seed;
        this.carrier = new Thread(this::carry, "network");
        carrier.setDaemon(true);
        carrier.start();
    }

    /** Attaches a node, replacing any previous endpoint with that id. The endpoint must not block. */
    public synchronized void attachNode(String id, Consumer<Message> endpoint) {
        endpoints.put(id, endpoint);
        known.add(id);
        nodes.add(id);
    }
    /** Attaches a client and returns its new, unique id. */
    synchronized String attachClient(Consumer<Message> endpoint) {
        String id = "c" + ++clients;
        endpoints.put(id, endpoint);
        known.add(id);
        return id;
    }
    /** Lets client requests other than {@code init} and {@code dsfm_status} reach the node. */
    public synchronized void admitClients(String node) {
        serving.add(node);
    }
    /** Stops delivery to a node or client. Its id remains a valid destination. */
    public synchronized void detach(String id) {
        endpoints.remove(id);
        serving.remove(id);
    }
    /** Replaces the current partition. Messages already in flight on the cut links are lost too. */
    public void partition(Partition next) {
        partition(next, Duration.ZERO);
    }
    /** Replaces the current partition with one that toggles at the given interval, or is steady if that is zero. */
    public synchronized void partition(Partition next, Duration flapping) {
        partition = next;
        partitionedNanos = System.nanoTime();
        flapNanos = flapping.toNanos();
    }

    /** Whether no partition, steady or flapping, cuts either direction between two nodes. */
    public synchronized boolean connects(String one, String other) {
        return !partition.cuts(one, other) && !partition.cuts(other, one);
    }

    /** Whether a link between two nodes is cut or slow. Nodes that have sent each other nothing may use another network. */
    public synchronized boolean impairs(String one, String other) {
        return !links.isEmpty() && (!connects(one, other) || slowLinks.delayNanos(one, other) > 0);
    }

    private boolean isPartitionActive() {
        return flapNanos == 0 || (System.nanoTime() - partitionedNanos) / flapNanos % 2 == 0;
    }

    public synchronized void slow(SlowLinks next) {
        slowLinks = next;
    }

    /** Sends a line that a node wrote, or fails the run if it is malformed. */
    public void sendLine(String node, String line) {
        try {
            Message message = Message.parse(line);
            if (message.source().equals(node)) {
                send(message);
            } else {
                fail(node + ": malformed message: problem=src is not the sender, line=" + line);
            }
        } catch (MalformedMessageException e) {
            fail(node + ": " + e.getMessage());
        }
    }

    public synchronized void send(Message message) {
        String source = message.source();
        String destination = message.destination();
        if (isClosed) {
            return;
        }
        if (!known.contains(destination)) {
            fail(source + ": malformed message: problem=unknown dest, line=" + message.line());
            return;
        }
        if (nodes.contains(source) && !nodes.contains(destination) && !endpoints.containsKey(destination)) {
            late++;
            if (firstLate == null) {
                firstLate = message.line();
            }
            return;
        }
        long now = System.nanoTime();
        if (!nodes.contains(source) || !nodes.contains(destination) || source.equals(destination)) {
            enqueue(now, message);
            return;
        }
        long[] delaysNanos = links.computeIfAbsent(
                        source + ">" + destination, key -> new LinkSimulator(options, seed, source, destination))
                .nextNanos();
        if (delaysNanos.length == 0) {
            lost++;
        }
        repeated += Math.max(0, delaysNanos.length - 1);
        for (long delayNanos : delaysNanos) {
            enqueue(now + delayNanos + slowLinks.delayNanos(source, destination), message);
        }
    }

    private void enqueue(long dueNanos, Message message) {
        if (flights.size() >= MAX_IN_FLIGHT) {
            overflowed++;
            return;
        }
        flights.add(new Flight(dueNanos, sequence++, message));
    }

    private void carry() {
        try {
            while (true) {
                Message message = flights.take().message();
                Consumer<Message> endpoint = endpointOf(message);
                if (endpoint != null) {
                    endpoint.accept(message);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private synchronized @Nullable Consumer<Message> endpointOf(Message message) {
        if (isPartitionActive() && partition.cuts(message.source(), message.destination())) {
            cut++;
            return null;
        }
        String destination = message.destination();
        boolean isFromClient = !nodes.contains(message.source());
        Consumer<Message> endpoint = endpoints.get(destination);
        if (endpoint != null
                && (!isFromClient || serving.contains(destination) || STARTUP_REQUESTS.contains(message.type()))) {
            delivered++;
            return endpoint;
        }
        undeliverable++;
        if (isFromClient) {
            refuse(message);
        }
        return null;
    }

    /** Answers a client on behalf of a node that is down. */
    private void refuse(Message request) {
        ObjectNode body = Message.error(ErrorCode.NODE_NOT_FOUND, "node is down");
        body.set("in_reply_to", request.body().path("msg_id"));
        String node = request.destination();
        String client = request.source();
        enqueue(System.nanoTime(), new Message(node, client, body));
    }

    /** Fails the run. Only the first error is kept. */
    public void fail(String what) {
        error.compareAndSet(null, what);
    }

    /** The error that failed the run, or null. */
    public @Nullable String error() {
        return error.get();
    }

    /** The first message that a node sent to a closed client, or null. */
    public synchronized @Nullable String firstLate() {
        return firstLate;
    }

    public synchronized NetworkCounts counts() {
        return new NetworkCounts(delivered, lost, repeated, cut, undeliverable, overflowed, late);
    }

    /** Drops all messages in flight and stops the delivery thread. */
    @Override
    public void close() throws InterruptedException {
        synchronized (this) {
            isClosed = true;
            flights.clear();
        }
        carrier.interrupt();
        carrier.join(TimeUnit.SECONDS.toMillis(5));
    }
}
