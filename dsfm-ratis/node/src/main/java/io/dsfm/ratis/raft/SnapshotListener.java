package io.dsfm.ratis.raft;

import java.io.IOException;

/**
 * Receives snapshot transfer events.
 *
 * <p>Threading: any thread; must not block for long.
 */
public interface SnapshotListener {

    /** This node starts sending a snapshot whose last included index is {@code index}. */
    void onSending(String to, long index);

    default void onChunkSent(String to, int sizeBytes) {}

    /** The follower has the snapshot or no longer needs it. */
    void onSent(String to);

    /** The transfer failed and will be retried. */
    void onNotSent(String to, String reason);

    /** An incoming transfer has started. Leftovers of earlier transfers can be deleted. */
    void onReceiving(String from, String transferId);

    /**
     * More chunks have been written. Fsyncing them now shortens the fsync after the last chunk, during which this node
     * can neither vote nor reply.
     */
    void onChunksReceived() throws IOException;

    /** An incoming snapshot with this last entry has replaced the log. No vote is decided until this call returns. */
    default void onLogReplaced(long term, long index) {}

    /** An incoming snapshot has been installed. */
    void onReceived(String from);

    /** An incoming transfer failed. Its leftovers can be deleted. */
    void onNotReceived(String from, String reason);

    /** Whether the snapshot that ends with this entry may be sent. */
    default boolean maySend(long term, long index) {
        return true;
    }
}
