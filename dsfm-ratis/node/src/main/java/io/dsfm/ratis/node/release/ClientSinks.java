package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.Owner;
import io.dsfm.ratis.gateway.OutcomeSink;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Routes outcomes to client connections. Several senders may use the same client id, although only its owner's requests
 * take effect. Each sender has its own sink, so that none receives another's outcomes.
 *
 * <p>Threading: one thread.
 */
final class ClientSinks {

    /** One sink per sender, in attachment order. There is almost always just one. */
    private final Long2ObjectHashMap<List<Attached>> byClient = new Long2ObjectHashMap<>();

    private record Attached(Owner sender, OutcomeSink sink) {}

    /** Attaches a sink, replacing the sender's previous one. */
    void attach(long clientId, Owner sender, OutcomeSink sink) {
        List<Attached> attached = byClient.computeIfAbsent(clientId, unknown -> new ArrayList<>(1));
        attached.removeIf(before -> before.sender.equals(sender));
        attached.add(new Attached(sender, sink));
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

    /** The sender's sink, or the newest sink if the log does not record senders; null if there is none. */
    @Nullable
    OutcomeSink find(long clientId, Owner sender) {
        List<Attached> attached = byClient.get(clientId);
        for (int i = attached == null ? -1 : attached.size() - 1; i >= 0; i--) {
            if (attached.get(i).sender.agreesWith(sender)) {
                return attached.get(i).sink;
            }
        }
        return null;
    }

    boolean isEmpty() {
        return byClient.isEmpty();
    }

    /** All distinct sinks. */
    Set<OutcomeSink> all() {
        Set<OutcomeSink> all = new LinkedHashSet<>();
        byClient.values().forEach(attached -> attached.forEach(one -> all.add(one.sink)));
        return all;
    }
}
