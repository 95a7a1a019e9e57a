package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.snapshot.Retention;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.ReplicationDelay;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.stored.backup.ArchiveHolds;
import io.dsfm.ratis.stored.directory.CompactedTerms;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotTransfers;
import io.dsfm.ratis.support.disk.DiskWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft log and the snapshot files, with the readers that keep them from being purged.
 *
 * <p>Threading: any thread.
 */
final class StorageParts {

    /** Leaves time for a transfer or an election within 5 seconds. A longer election timeout raises it. */
    private static final Duration STALL_MIN = Duration.ofSeconds(2);

    private final DiskWatch disk;
    private final SnapshotProblems snapshotProblems = new SnapshotProblems();
    private final DiskSpace space;
    private final ReplicationDelay replicationDelay;
    private final RatisReplica log;
    private final SnapshotStore store;
    private final ArchiveHolds archives;
    private final CompactedTerms compactedTerms;
    private final SnapshotTransfers transfers;

    /** Creates the components without opening anything. {@code version} is the version of the node's data. */
    StorageParts(StoredState stored, PeerNetwork network, int version) {
        NodeConfig config = stored.config();
        Duration electionMin = config.timeouts().electionMin();
        space = new DiskSpace(config, stored.directory());
        disk = new DiskWatch(
                stored.directory(), electionMin.compareTo(STALL_MIN) > 0 ? electionMin : STALL_MIN, space::isShort);
        replicationDelay = ReleaseRules.level(config) == ReleaseLevel.LOCAL
                ? ReplicationDelay.every(config.timeouts().replicationPause())
                : ReplicationDelay.NONE;
        log = new RatisReplica(config, stored.raft(), stored.logFiles(), network, replicationDelay);
        store = new SnapshotStore(
                stored.raft(), new SnapshotFile.Identity(config.group(), config.application(), version));
        archives = new ArchiveHolds(stored.raft().segments());
        compactedTerms = new CompactedTerms(stored.raft());
        transfers = new SnapshotTransfers(store, snapshotProblems);
    }

    DiskSpace space() {
        return space;
    }

    DiskWatch disk() {
        return disk;
    }

    RatisReplica log() {
        return log;
    }

    SnapshotStore store() {
        return store;
    }

    ReplicationDelay replicationDelay() {
        return replicationDelay;
    }

    ArchiveHolds archives() {
        return archives;
    }

    CompactedTerms compactedTerms() {
        return compactedTerms;
    }

    SnapshotTransfers transfers() {
        return transfers;
    }

    SnapshotProblems snapshotProblems() {
        return snapshotProblems;
    }

    /** Returns the log as compaction sees it. A purge leaves what an archiver, a snapshot's receiver or a pin still needs. */
    Retention.Log compactable(LogPins pins) {
        return new Retention.Log() {
            @Override
            public CompletableFuture<?> purge(long index, long retainedAfter) {
                compactedTerms.record(log.reader(), index);
                long purgeable = pins.purgeableThrough(transfers.purgeableThrough(archives.purgeableThrough(index)));
                return log.purge(purgeable, retainedAfter);
            }

            @Override
            public void putBack(RetainedFiles retained) throws IOException {
                log.putBack(retained);
            }
        };
    }

    /** The highest index that is both committed and on this node's disk. */
    long durableCommitIndex() {
        return Math.max(store.latestIndex(), log.durableCommitIndex());
    }
}
