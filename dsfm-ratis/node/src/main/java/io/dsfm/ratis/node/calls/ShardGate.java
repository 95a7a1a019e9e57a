package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.config.NodeConfig;
import org.jspecify.annotations.Nullable;

/**
 * Says whether a node may serve clients as a shard. A command before the founding would be executed without a check of its key.
 *
 * <p>Threading: the {@link ShardOpener} writes; any thread reads.
 *
 * <p>Invariants: a node with a shard map starts with a closed gate. The gate opens once the node has read that its shard is
 * open, in committed state. No failover can undo that, so the gate never closes again.
 */
public final class ShardGate {

    private static final String UNKNOWN = "this node has not read its shard's state yet";

    private volatile @Nullable String whyClosed;

    public ShardGate(NodeConfig config) {
        whyClosed = config.network().shards() == null ? null : UNKNOWN;
    }

    /** Returns why the node must refuse commands, queries and calls, or null if it need not. */
    public @Nullable String whyClosed() {
        return whyClosed;
    }

    /** Returns what the shard is known to wait for, or null. */
    public @Nullable String warning() {
        String why = whyClosed;
        return UNKNOWN.equals(why) ? null : why;
    }

    void onWaiting(String what) {
        whyClosed = "the shard is not open yet: " + what;
    }

    void open() {
        whyClosed = null;
    }
}
