package io.dsfm.ratis.raft;

import io.dsfm.ratis.peer.PeerNetwork;
import java.util.concurrent.Semaphore;

/**
 * The collaborators of a Ratis server's RPC layer.
 *
 * @param network carries the messages
 * @param guard checks vote requests
 * @param lease records followers' acknowledgements while this node leads
 * @param listener receives DSFM's own messages and link events
 * @param delay delays replication at release level {@code local}
 * @param gate admits other nodes' entries and snapshots
 * @param snapshots receives snapshot transfer events
 * @param time the group's clock
 * @param releasedIndex the last entry whose results were released before this start, which must not be truncated; or 0
 * @param configurationWrite the one permit to write Ratis's configuration file; take it before the division's monitor
 */
public record PeerWiring(
        PeerNetwork network,
        ElectionGuard guard,
        LeaderLease lease,
        PeerListener listener,
        ReplicationDelay delay,
        AppendGate gate,
        SnapshotListener snapshots,
        GroupTime time,
        long releasedIndex,
        Semaphore configurationWrite) {}
