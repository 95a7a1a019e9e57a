package io.dsfm.ratis.node.election;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.ElectionControl;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Asks other nodes for their last log entries before this node campaigns. A node with a more up-to-date log would
 * reject the vote and move to a new term, in which no further election starts before the election timeout.
 *
 * <p>Threading: any thread; non-blocking.
 */
public record LogProbe(PeerNetwork network, ElectionControl elections) {

    /** A healthy node replies within a few milliseconds; a hung node is not worth waiting for. */
    private static final long TIMEOUT_MILLIS = 40;

    /**
     * Returns the last entry of each connected node, or {@link EntryId#NONE} if it does not reply in time.
     *
     * @param last this node's last entry
     */
    CompletableFuture<Map<String, EntryId>> lastEntries(Collection<String> nodes, EntryId last) {
        CompletableFuture<Map<String, EntryId>> all = CompletableFuture.completedFuture(new HashMap<>());
        for (String node : nodes) {
            if (network.isConnected(node)) {
                all = all.thenCombine(lastEntry(node, last), (known, entry) -> {
                    known.put(node, entry);
                    return known;
                });
            }
        }
        return all;
    }

    private CompletableFuture<EntryId> lastEntry(String node, EntryId last) {
        return elections
                .probe(node, last)
                .exceptionally(failure -> EntryId.NONE)
                .completeOnTimeout(EntryId.NONE, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
