package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Records in the data directory which application version is needed to start the node: that of the newest snapshot.
 *
 * <p>Threading: any thread.
 */
public final class DataVersion {

    private static final Logger LOG = LoggerFactory.getLogger(DataVersion.class);

    private final SnapshotStore store;
    private final Path directory;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private long seenSnapshot = -1;
    private int recordedVersion;

    public DataVersion(SnapshotStore store, Path directory, int recordedVersion) {
        this.store = store;
        this.directory = directory;
        this.recordedVersion = recordedVersion;
    }

    public synchronized int recordedVersion() {
        return recordedVersion;
    }

    /** Updates the record from the newest snapshot. Call before announcing a new snapshot. */
    public synchronized void update() {
        SnapshotHandle newest = store.latest();
        if (newest == null || newest.name().index() == seenSnapshot || store.isLatestDamaged()) {
            return;
        }
        try {
            int version = SnapshotFile.versionOf(newest.name().file());
            if (version != recordedVersion) {
                DataIdentity.onVersionChanged(directory, version);
                LOG.info(
                        "the data directory now requires application version {}: versionBefore={}",
                        version,
                        recordedVersion);
                recordedVersion = version;
            }
            seenSnapshot = newest.name().index();
        } catch (IOException | DamagedDataException e) {
            warning.log(LOG, Level.WARN, "not recorded", "could not record the data's version: " + e.getMessage());
        }
    }
}
