package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.results.StoredResults;
import io.dsfm.ratis.stored.snapshot.RestoreRecord;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether a node has the free space to restart, and makes room for a start. After a crash, a start must copy the open log segment.
 *
 * <p>Threading: any thread that may wait for the disk.
 */
record DiskSpace(NodeConfig config, Path directory) {

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    /** For the votes, the small files and the entries that admit no input. */
    private static final long MARGIN_BYTES = 512 << 10;

    /** Whether more inputs could leave the node unable to restart. */
    boolean isShort() {
        return hasLessThan(MARGIN_BYTES + config.snapshots().segmentBytes())
                && hasLessThan(MARGIN_BYTES + openSegmentBytes());
    }

    private boolean hasLessThan(long bytes) {
        File disk = directory.toFile();
        return disk.getUsableSpace() < bytes && disk.getTotalSpace() > 0;
    }

    private long openSegmentBytes() {
        try {
            return FileTree.list(raft().segments(), "log_inprogress_*").stream()
                    .mapToLong(segment -> segment.toFile().length())
                    .sum();
        } catch (IOException e) {
            return 0; // the log reports a disk that fails
        }
    }

    private RaftDirectory raft() {
        return RaftDirectory.of(directory, config.group());
    }

    /**
     * If there is no room for another segment and its copy, deletes what the configured limits do not keep. A running node does that only
     * after it has written more. Call it before the node reads its log.
     */
    void applyLimitsIfShort() throws IOException {
        if (!hasLessThan(MARGIN_BYTES + 2L * config.snapshots().segmentBytes())) {
            return;
        }
        long freeBytes = directory.toFile().getUsableSpace();
        StoredResults.trim(
                StoredState.resultsDirectory(directory), config.stream().diskBytes());
        // The old log may be the only way back to a state.
        if (Files.isDirectory(raft().snapshots()) && !RestoreRecord.hasFailures(raft().path())) {
            compact();
        }
        LOG.warn(
                "the disk is nearly full, so the node has deleted whatever exceeds snapshots.kept and stream.disk-bytes:"
                        + " freeBytesBefore={}, freeBytes={}",
                freeBytes,
                directory.toFile().getUsableSpace());
    }

    private void compact() throws IOException {
        List<SnapshotName> snapshots = SnapshotName.in(raft().snapshots());
        int kept = config.snapshots().kept();
        if (snapshots.size() < kept
                || !SnapshotFile.isIntact(snapshots.get(kept - 1).file())) {
            return;
        }
        long keptIndex = snapshots.get(kept - 1).index();
        RetainedFiles retained = new RetainedFiles(raft());
        for (SnapshotName old : retained.snapshots()) {
            old.delete();
        }
        for (SnapshotName old : snapshots.subList(kept, snapshots.size())) {
            old.delete();
        }
        for (SegmentName segment : retained.wholeLog()) { // oldest first, so that a crash leaves no gap
            if (!segment.isOpen() && segment.endIndex() < keptIndex) {
                Files.delete(segment.path());
            }
        }
    }
}
