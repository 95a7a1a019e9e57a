package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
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
 * <p>Threading: one thread at a time, which may wait for the disk. Any thread may read {@link #freeBytes}.
 */
final class DiskSpace {

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    /** For the small files that a start writes. */
    private static final long START_BYTES = 128 << 10;

    /** For the inputs that arrive before a shortage is noticed. A large open segment shows a heavy load, so its size counts instead. */
    private static final long MARGIN_BYTES_MIN = 512 << 10;

    /** While the free space keeps falling, the margin covers this many checks, up to a limit, since another program may be the cause. */
    private static final long FALLING_CHECKS = 3;

    private static final long FALLING_BYTES_MAX = 4 << 20;

    /** More does not arrive in that time, however large the segments are. */
    private static final long MARGIN_BYTES_MAX = 256L << 20;

    private final NodeConfig config;
    private final Path directory;

    /** The free space that ends the current shortage, or 0. It does not fall when a new term closes the segment, since that frees nothing. */
    private long neededBytes;

    private volatile long lastFreeBytes;
    private long lastFallBytes;

    DiskSpace(NodeConfig config, Path directory) {
        this.config = config;
        this.directory = directory;
    }

    /** Whether more inputs could leave the node unable to restart. */
    boolean isShort() {
        long openBytes = isLow() ? openSegmentBytes() : 0;
        long freeBytes = directory.toFile().getUsableSpace();
        long marginBytes = Math.min(Math.max(openBytes, leastMarginBytes(freeBytes)), MARGIN_BYTES_MAX);
        long wantedBytes = Math.max(neededBytes, openBytes + marginBytes);
        boolean isShort = hasLessThan(wantedBytes);
        neededBytes = isShort ? wantedBytes : 0;
        return isShort;
    }

    private long leastMarginBytes(long freeBytes) {
        long fallBytes = lastFreeBytes - freeBytes;
        long lastingBytes = Math.min(fallBytes, lastFallBytes);
        lastFreeBytes = freeBytes;
        lastFallBytes = fallBytes;
        return Math.max(MARGIN_BYTES_MIN, Math.min(FALLING_CHECKS * Math.max(0, lastingBytes), FALLING_BYTES_MAX));
    }

    /** The free space, as of the last {@link #isShort}. */
    long freeBytes() {
        return lastFreeBytes;
    }

    /** Whether space may get short within one segment. */
    boolean isLow() {
        return hasLessThan(MARGIN_BYTES_MIN + 3L * config.snapshots().segmentBytes());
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
     * If space {@link #isLow}, deletes the results that the configured limits do not keep. A running node does that only after it has
     * written more. Old snapshots and log go only if the start could not succeed otherwise, because the newest snapshot may not restore.
     * Call it before the node reads its log.
     */
    void makeRoomForStart() throws IOException {
        if (!isLow()) {
            return;
        }
        StoredResults.trim(
                StoredState.resultsDirectory(directory), config.stream().diskBytes());
        long copiedBytes = CleanShutdownFile.exists(directory) ? 0 : openSegmentBytes();
        boolean mayCompact = Files.isDirectory(raft().snapshots()) && !RestoreRecord.hasFailures(raft().path());
        if (mayCompact && hasLessThan(START_BYTES + copiedBytes)) {
            LOG.warn("the disk is full, deleting the snapshots and log beyond snapshots.kept: directory={}", directory);
            compact();
        }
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
