package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.Eraser;
import io.dsfm.ratis.node.snapshot.LogRepair;
import io.dsfm.ratis.node.snapshot.OldestData;
import io.dsfm.ratis.node.snapshot.PeerSnapshots;
import io.dsfm.ratis.node.snapshot.RecoveryAgent;
import io.dsfm.ratis.node.snapshot.ResultReplay;
import io.dsfm.ratis.node.snapshot.Retention;
import io.dsfm.ratis.node.snapshot.SnapshotChecks;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.stored.backup.Restorability;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Fatal;
import java.util.Optional;

/**
 * The background work on stored data: recovery, snapshot checks, the refill of missing results, and the erasure of old data.
 *
 * <p>Threading: one thread starts and stops the components; {@link #run} on the tick thread.
 */
final class MaintenanceParts {

    private final StorageParts storage;
    private final OldestData oldest;
    private final Eraser eraser;
    private final RecoveryAgent recovery;
    private final ResultReplay resultReplay;
    private final LogRepair logRepair;
    private final Retention retention;
    private final SnapshotChecks checks;

    MaintenanceParts(
            NodeConfig config,
            PeerNetwork network,
            StorageParts storage,
            Execution execution,
            SnapshotParts snapshotParts,
            GroupParts group,
            RequestParts requests,
            Fatal fatal) {
        this.storage = storage;
        SnapshotStore store = storage.store();
        Snapshots snapshots = snapshotParts.snapshots();
        recovery = new RecoveryAgent(
                group.leadership(),
                network,
                snapshots,
                snapshotParts.loader(),
                group.peers().snapshotPolls::executedIndex,
                fatal);
        logRepair = new LogRepair(storage.log(), group.leadership(), store, snapshots, storage.compactedTerms(), fatal);
        snapshots.borrowFrom(new PeerSnapshots(network, storage.log(), group.members(), execution.feed(), store));
        resultReplay = new ResultReplay(execution, store, snapshots);
        retention = snapshots.retention();
        checks = new SnapshotChecks(config, execution, snapshots, storage.snapshotProblems());
        oldest = new OldestData(store, execution, requests.clock()::now);
        eraser = new Eraser(oldest, snapshots, storage.log(), requests::expireReplies);
    }

    Restorability restorability() {
        return checks;
    }

    void registerMetrics(NodeMetrics metrics) {
        metrics.ofRetention(retention);
        oldest.register(metrics, storage.disk(), storage.archives()::oldestNanos);
    }

    /** Starts restoring the state, the retention and, if erasure is configured, the eraser. */
    void start(NodeConfig config) {
        recovery.start();
        retention.start();
        Optional.ofNullable(config.snapshots().erasure()).ifPresent(eraser::start);
    }

    void run() {
        recovery.tick();
        resultReplay.tick();
        logRepair.tick();
        checks.tick();
    }

    void stop() throws InterruptedException {
        recovery.stop();
        resultReplay.stop();
        checks.stop();
        eraser.stop();
    }
}
