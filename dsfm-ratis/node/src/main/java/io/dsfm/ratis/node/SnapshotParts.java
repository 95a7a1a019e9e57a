package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.DataVersion;
import io.dsfm.ratis.node.snapshot.LocalSnapshots;
import io.dsfm.ratis.node.snapshot.SnapshotLoader;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.thread.Fatal;

/**
 * The components that restore and write snapshots.
 *
 * @param loader restores the newest snapshot at startup, and each one that a leader sends
 * @param snapshots writes snapshots, and purges the log behind them
 */
record SnapshotParts(SnapshotLoader loader, Snapshots snapshots, DataVersion dataVersion) {

    /** Creates the components without starting them. */
    static SnapshotParts create(
            StoredState stored, StorageParts storage, Execution execution, InstalledBuilds builds, Fatal fatal) {
        NodeConfig config = stored.config();
        RatisReplica log = storage.log();
        // A lone voter would elect itself before it has its state, since no other node could reject it.
        Runnable onDeferred = config.members().size() == 1 ? log.elections()::deferFirstElection : () -> {};
        storage.store().revokeBy(execution.feed()::decisions);
        LocalSnapshots local = new LocalSnapshots(
                execution, storage.store(), builds::identityOf, LocalSnapshots.Conditions.of(config));
        DataVersion dataVersion = new DataVersion(storage.store(), stored.directory(), builds.version());
        Snapshots snapshots = new Snapshots(
                config.snapshots(),
                storage.store(),
                local,
                execution,
                dataVersion,
                storage.compactable(execution.feed().pins()),
                storage.snapshotProblems(),
                () -> {});
        Runnable replaceDamaged = () -> {
            var unused = snapshots.take(); // it reports its own failure
        };
        SnapshotLoader loader =
                new SnapshotLoader(execution, storage.store(), local, onDeferred, replaceDamaged, fatal);
        return new SnapshotParts(loader, snapshots, dataVersion);
    }
}
