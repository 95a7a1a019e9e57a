package io.dsfm.ratis.raft;

import io.dsfm.ratis.peer.PeerMessage;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Receives the peer events that concern DSFM rather than Raft.
 *
 * <p>Threading: called on the network's threads, or on the append thread for appends that may block. Must not block.
 */
public interface PeerListener {

    void onProgress(String from, byte[] body);

    /** Another node sent a {@link PeerMessage#PROGRESS} request. Returns the reply. */
    CompletableFuture<byte[]> onRequest(String from, byte[] body);

    /** An AppendEntries request or heartbeat was processed. Its entries are in the log unless rejected. */
    void onEntriesFrom(String leader, long term);

    /**
     * A majority has fsynced this leader's log up to {@code index}, inclusive. That entry is from {@code term}, so it
     * is committed even if Ratis has not noticed yet.
     */
    void onDurable(long term, long index);

    /** Communication with other nodes has failed permanently, and this node must stop. */
    void onFailed(String what, Throwable cause);

    /** A node has data for a group of the same name, whether or not its handshake succeeds. */
    default void onData(String node) {}

    /** Returns why the node must not be sent a snapshot, or null. Any thread may ask. */
    default @Nullable String whyNoSnapshot(String node) {
        return null;
    }

    void onLinkUp(String node);

    /** The node's last known address refuses connections, so its process has exited. */
    void onGone(String node);

    void onLinkDown(String node);
}
