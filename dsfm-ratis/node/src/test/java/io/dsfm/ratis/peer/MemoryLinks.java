package io.dsfm.ratis.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections between the nodes and clients of one process. They behave like TCP: each delivers in order, a cut
 * path holds messages back until it heals, and a reset loses what was held.
 *
 * <p>Threading: any thread. Deliveries and resets run under this object's lock, so they must only queue work.
 */
public final class MemoryLinks {

    /** As long as a node waits for a reply before it gives up a connection. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How a path fails, in one direction. */
    public enum Cut {
        /** Nothing arrives, and the sender is not told. */
        SILENT,
        /** Nothing arrives, and the connections that the sender opens are reset and refused. */
        CLOSED
    }

    /** What a message is to its connection. */
    public enum Part {
        REQUEST,
        REPLY,
        ONE_WAY
    }

    /**
     * A message in flight.
     *
     * @param type null for a frame of the client protocol
     * @param body for a peer's reply, the body of its request
     * @param answer the body of a peer's reply; null if the request failed, and for any other message
     */
    public record Message(
            Connection connection,
            String from,
            Part part,
            @Nullable PeerMessage type,
            byte[] body,
            byte @Nullable [] answer,
            Runnable delivery) {

        public String to() {
            return from.equals(connection.caller) ? connection.callee : connection.caller;
        }
    }

    /** A connection that {@code caller} opened. */
    public static final class Connection {
        private final String caller;
        private final String callee;
        private final Runnable onReset;

        private Connection(String caller, String callee, Runnable onReset) {
            this.caller = caller;
            this.callee = callee;
            this.onReset = onReset;
        }
    }

    private record Path(String from, String to) {}

    private record Held(Message message, long sinceNanos) {}

    private final Map<Path, Cut> cuts = new HashMap<>();
    private final Set<String> listening = new HashSet<>();
    private final Set<Connection> open = new HashSet<>();
    private final List<Held> held = new ArrayList<>();
    private Consumer<Message> interceptor = this::pass;

    /** Gives every message to {@code next}, which calls {@link #pass} unless the message is to be lost. */
    public synchronized void intercept(Consumer<Message> next) {
        interceptor = next;
    }

    /** Lets an endpoint make and accept connections. */
    public synchronized void plugIn(String endpoint) {
        listening.add(endpoint);
    }

    /** Resets an endpoint's connections and refuses new ones, as when its process exits. */
    public synchronized void unplug(String endpoint) {
        listening.remove(endpoint);
        reset(connection -> connection.caller.equals(endpoint) || connection.callee.equals(endpoint));
    }

    /** Returns null if a handshake would not get through. */
    public synchronized @Nullable Connection connect(String caller, String callee, Runnable onReset) {
        if (!listening.contains(caller)
                || !listening.contains(callee)
                || isCut(caller, callee)
                || isCut(callee, caller)) {
            return null;
        }
        Connection connection = new Connection(caller, callee, onReset);
        open.add(connection);
        return connection;
    }

    /** Whether a new connection is refused, as opposed to ignored. */
    synchronized boolean isRefused(String caller, String callee) {
        Cut cut = cuts.get(new Path(caller, callee));
        return cut == Cut.CLOSED || cut == null && !listening.contains(callee);
    }

    public synchronized boolean isCut(String from, String to) {
        return cuts.containsKey(new Path(from, to));
    }

    public synchronized void send(Message message) {
        if (open.contains(message.connection())) {
            interceptor.accept(message);
        }
    }

    /** Delivers a message, or holds it while its path is cut. */
    public synchronized void pass(Message message) {
        if (!open.contains(message.connection())) {
            return;
        }
        if (isCut(message.from(), message.to())) {
            held.add(new Held(message, System.nanoTime()));
        } else {
            message.delivery().run();
        }
    }

    public synchronized void cut(String from, String to, Cut how) {
        cuts.put(new Path(from, to), how);
        if (how == Cut.CLOSED) {
            reset(connection -> connection.caller.equals(from) && connection.callee.equals(to));
        }
    }

    public synchronized void heal(String from, String to) {
        cuts.remove(new Path(from, to));
        passHeld();
    }

    public synchronized void heal() {
        cuts.clear();
        passHeld();
    }

    private void passHeld() {
        held.removeIf(one -> {
            boolean isFree = !isCut(one.message().from(), one.message().to());
            if (isFree) {
                one.message().delivery().run();
            }
            return isFree;
        });
    }

    public synchronized void reset(Connection connection) {
        if (open.remove(connection)) {
            held.removeIf(one -> one.message().connection().equals(connection));
            connection.onReset.run();
        }
    }

    /** Resets the connections on which a message has been held for too long. */
    synchronized void resetStalled() {
        while (!held.isEmpty() && System.nanoTime() - held.get(0).sinceNanos() > STALL_NANOS) {
            reset(held.get(0).message().connection());
        }
    }

    private void reset(Predicate<Connection> condition) {
        open.stream().filter(condition).toList().forEach(this::reset);
    }
}
