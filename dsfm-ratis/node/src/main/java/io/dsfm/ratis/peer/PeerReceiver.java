package io.dsfm.ratis.peer;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Receives messages and link events from a {@link PeerNetwork}.
 *
 * <p>Threading: called on the network's threads, one message at a time per sender, in arrival order. Must not block.
 */
public interface PeerReceiver {

    /**
     * Handles a request.
     *
     * @param body owned by the receiver from now on
     * @return the reply; if it fails, the exception's message is sent back
     */
    CompletableFuture<byte[]> onAsk(String from, PeerMessage message, byte[] body);

    /**
     * Handles a request that is still in the network's buffer.
     *
     * @param body valid only during this call
     */
    default CompletableFuture<byte[]> onAsk(String from, PeerMessage message, ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        return onAsk(from, message, bytes);
    }

    void onTell(String from, PeerMessage message, byte[] body);

    /** A node has data for a group of the same name, whether or not its handshake succeeds. */
    default void onData(String node) {}

    void onLinkUp(String node);

    /** The node's last known address refuses connections, so its process has exited. */
    void onGone(String node);

    /** The link to the node was reset, closed or timed out. */
    void onLinkDown(String node);
}
