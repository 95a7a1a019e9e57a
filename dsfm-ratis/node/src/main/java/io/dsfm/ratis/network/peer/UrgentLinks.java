package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerReceiver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A second connection to a peer, for heartbeats and votes. On a long or lossy link, they would otherwise wait behind bulk data
 * for longer than an election timeout. It is opened when a node has much to send, and ends with the first connection.
 *
 * <p>Threading: any thread.
 */
final class UrgentLinks {

    /** By the first link, which may be replaced when a member moves. */
    private final Map<PeerLink, PeerLink> links = new ConcurrentHashMap<>();

    /** Returns the link beside {@code first} while both are up, otherwise null. */
    @Nullable
    PeerLink beside(PeerLink first) {
        PeerLink urgent = links.get(first);
        return urgent != null && urgent.isUp() && first.isUp() ? urgent : null;
    }

    void open(PeerLink first, Supplier<PeerLink> create, PeerReceiver receiver) {
        if (!links.containsKey(first)) {
            links.computeIfAbsent(first, unused -> start(create.get(), receiver));
            first.whenDown(() -> close(first));
        }
    }

    private static PeerLink start(PeerLink link, PeerReceiver receiver) {
        link.start(new MessagesOnly(receiver));
        return link;
    }

    private void close(PeerLink first) {
        PeerLink urgent = links.remove(first);
        if (urgent != null) {
            urgent.close();
        }
    }

    /** The peer may use any connection from this node for its own messages. */
    private record MessagesOnly(PeerReceiver receiver) implements PeerReceiver {

        @Override
        public CompletableFuture<byte[]> onAsk(String from, PeerMessage message, byte[] body) {
            return receiver.onAsk(from, message, body);
        }

        @Override
        public void onTell(String from, PeerMessage message, byte[] body) {
            receiver.onTell(from, message, body);
        }

        @Override
        public void onLinkUp(String node) {}

        @Override
        public void onGone(String node) {}

        @Override
        public void onLinkDown(String node) {}
    }
}
