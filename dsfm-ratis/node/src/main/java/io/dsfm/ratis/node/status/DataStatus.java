package io.dsfm.ratis.node.status;

import io.dsfm.ratis.node.release.SkipAgent;
import io.dsfm.ratis.node.snapshot.SnapshotProblems;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.proto.Status;

/** Reports the version, the snapshots and the skipped inputs of a node's data. */
public record DataStatus(
        VersionChange versions, SnapshotStore store, SnapshotProblems snapshotProblems, SkipAgent skips) {

    public void describe(Status.Builder status) {
        status.setSpecificationVersion(versions.version())
                .setSnapshotIndex(store.latestIndex())
                .setSnapshotTrouble(snapshotProblems.describe())
                .addAllSkippedInputs(skips.status());
        String missing = versions.missing();
        if (!missing.isEmpty()) {
            status.addWarnings(missing);
        }
    }
}
