package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Routes outcomes to client connections. Several processes may use the same client id, and they use the same request
 * numbers. A connection therefore receives only the outcomes of its own sender and session.
 *
 * <p>Threading: one thread.
 */
final class ClientSinks {

    /** The session id of a connection that is waiting for its session. */
    static final long NO_SESSION = 0;

    /** The correlation id of every outcome that does not answer an attempt to open a session. */
    static final long NO_CORRELATION = 0;

    /** In attachment order. There is almost always just one. */
    private final Long2ObjectHashMap<List<Attached>> byClient = new Long2ObjectHashMap<>();

    /**
     * A connection, and the session that it uses or the correlation id under which it has asked for one.
     *
     * @param missedPosition the last outcome that was released before the connection was attached
     */
    record Attached(Owner sender, long sessionId, long correlationId, OutcomeSink sink, long missedPosition) {}

    /**
     * Attaches a connection, which takes precedence over earlier ones. Those stay until they are detached, because two
     * connections may attach in the opposite order to that in which the gateway chose which one to close.
     */
    void attach(long clientId, Attached connection) {
        List<Attached> attached = byClient.computeIfAbsent(clientId, unknown -> new ArrayList<>(1));
        attached.removeIf(before -> before.sink == connection.sink);
        attached.add(connection);
    }

    void detach(long clientId, OutcomeSink sink) {
        List<Attached> attached = byClient.get(clientId);
        if (attached != null) {
            attached.removeIf(before -> before.sink == sink);
            if (attached.isEmpty()) {
                byClient.remove(clientId);
            }
        }
    }

    /** The newest matching connection, or null. Any sender matches if the log does not record senders. */
    @Nullable
    Attached find(long clientId, long sessionId, long correlationId, Owner sender) {
        List<Attached> attached = byClient.get(clientId);
        for (int i = attached == null ? -1 : attached.size() - 1; i >= 0; i--) {
            Attached one = attached.get(i);
            boolean isSameSession = one.sessionId == sessionId && one.correlationId == correlationId;
            if (isSameSession && one.sender.agreesWith(sender)) {
                return one;
            }
        }
        return null;
    }

    boolean isEmpty() {
        return byClient.isEmpty();
    }

    Set<OutcomeSink> all() {
        Set<OutcomeSink> all = new LinkedHashSet<>();
        byClient.values().forEach(attached -> attached.forEach(one -> all.add(one.sink)));
        return all;
    }
}
