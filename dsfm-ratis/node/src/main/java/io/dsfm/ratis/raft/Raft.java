package io.dsfm.ratis.raft;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.support.metrics.Exposition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * This node's Raft replica: everything that the node can ask of it. Events come back through {@link RaftListener}.
 *
 * <p>Threading: any thread, except for {@link #append}.
 */
public interface Raft extends RaftStatus, LogWriter {

    LogReader reader();

    ElectionControl elections();

    /**
     * Completes when a read is linearizable: a quorum has acknowledged a request that was sent after this call, and the
     * listener knows all earlier commits. No clock is involved. Fails with a {@link PeerException} if this node does not
     * lead. Callbacks must not block.
     */
    CompletableFuture<Void> readBarrier();

    /** Starts deleting the segments that end at or before {@code index}, which a durable snapshot must cover. */
    void purge(long index);

    /** Like {@link #purge}, but moves the segments to a directory. The index must be applied. */
    void setAside(long index, Path directory);

    /** Rereads the segments that count as {@linkplain LogReader#damagedThrough damaged}, and clears those that are intact. */
    void recheckDamage() throws IOException;

    /** Closes the open segment, so that it can be purged. The next entry starts a new one. */
    void closeSegment() throws IOException;

    /** The highest index that is both committed and in this node's log on disk. */
    long durableCommitIndex();

    /** Whether an entry is fsynced before it counts; see {@link Durability}. */
    boolean isForced();

    /** Reads the whole log, and describes the segments that are damaged or missing. */
    List<String> findDamage();

    /** Adds the replica's own metrics to a scrape, including those about each of {@code nodes}. */
    void addMetrics(Exposition exposition, List<String> nodes);
}
