package io.dsfm.ratis.api.transport;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The port's open connections and the budgets that they share.
 *
 * <p>Threading: the listener's event loop.
 */
final class Connections {

    /** This many connections beyond the limit stay open long enough to learn why they are refused. */
    static final int SURPLUS_MAX = 128;

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private final Limits limits;
    private final Set<Connection> open = new HashSet<>();

    private final Admission incoming;
    private final UnsentBytes<Connection> unsent;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private int freeSlots;

    Connections(Limits limits) {
        this.limits = limits;
        this.freeSlots = limits.connections();
        this.incoming = new Admission(Integer.MAX_VALUE, limits.incomingBytes());
        this.unsent = new UnsentBytes<>(limits.unsentBytes());
    }

    Limits limits() {
        return limits;
    }

    /** The budget of requests that are still arriving. It is not the calls', so slow clients do not keep calls out. */
    Admission incoming() {
        return incoming;
    }

    /** Registers a new connection. Returns false if it must be closed without an answer. */
    boolean add(Connection connection) {
        open.add(connection);
        unsent.open(connection);
        if (open.size() > limits.connections()) {
            warn("too many connections on the API port", "api.max-connections=" + limits.connections());
        }
        return open.size() <= limits.connections() + SURPLUS_MAX;
    }

    void remove(Connection connection, boolean hasSlot) {
        open.remove(connection);
        unsent.close(connection);
        if (hasSlot) {
            freeSlots++;
        }
    }

    /** Takes one of the slots that allow a connection to make calls. */
    boolean tryTakeSlot() {
        if (freeSlots == 0) {
            return false;
        }
        freeSlots--;
        return true;
    }

    /** Counts response bytes that were queued or, if negative, sent. */
    void addUnsent(Connection connection, long bytes) {
        Connection slowest = unsent.add(connection, bytes);
        if (slowest != null) {
            warn(
                    "closed an API connection whose client does not read its responses",
                    "remote=" + slowest.remote() + ", limitBytes=" + limits.unsentBytes());
            slowest.abort();
        }
    }

    void abortAll() {
        open.forEach(Connection::abort);
    }

    void warn(String what, String details) {
        warning.log(LOG, Level.WARN, what, what + ": " + details);
    }
}
