package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.raft.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The snapshots and log segments that compaction has moved away instead of deleting them. Only a node whose other snapshots do not
 * restore needs them. Until then, they cost no heap, and neither a start nor a follower reads them.
 *
 * <p>Threading: any thread. The log's worker adds segments at any time.
 */
public record RetainedFiles(RaftDirectory group) {

    /** Stands for the index of the initial state, which the whole log follows. */
    public static final long INITIAL_STATE = -1;

    /** Stands for an index when no state can be retained. */
    public static final long NONE = Long.MAX_VALUE;

    /** Lists the snapshots, newest first. */
    public List<SnapshotName> snapshots() throws IOException {
        return Files.isDirectory(group.retained()) ? SnapshotName.in(group.retained()) : List.of();
    }

    /** Lists the segments, oldest first. */
    public List<SegmentName> segments() throws IOException {
        return Files.isDirectory(group.retained()) ? SegmentName.in(group.retained()) : List.of();
    }

    /** Lists these segments and the log's, oldest first. */
    public List<SegmentName> wholeLog() throws IOException {
        Map<Long, SegmentName> all = new TreeMap<>();
        // In this order, so that a segment that moves meanwhile is not missed.
        if (Files.isDirectory(group.segments())) {
            SegmentName.in(group.segments()).forEach(each -> all.put(each.firstIndex(), each));
        }
        segments().forEach(each -> all.put(each.firstIndex(), each));
        return List.copyOf(all.values());
    }

    /** Whether the {@link #wholeLog} has every entry after the first index, through the second. */
    public boolean connects(long afterIndex, long throughIndex) throws IOException {
        long reached = afterIndex;
        for (SegmentName segment : wholeLog()) {
            if (reached < throughIndex && segment.firstIndex() <= reached + 1) {
                reached = Math.max(reached, segment.endIndex());
            }
        }
        return reached >= throughIndex;
    }

    public void add(Path segment) throws IOException {
        Files.createDirectories(group.retained());
        move(segment, group.retained());
    }

    public void add(SnapshotName snapshot) throws IOException {
        Files.createDirectories(group.retained());
        move(snapshot, group.retained());
    }

    /** Returns a retained snapshot to the node's others. */
    public void putBack(SnapshotName snapshot) throws IOException {
        move(snapshot, group.snapshots());
    }

    private static void move(SnapshotName snapshot, Path directory) throws IOException {
        move(snapshot.file(), directory);
        if (Files.exists(snapshot.checksumFile())) {
            move(snapshot.checksumFile(), directory);
        }
    }

    private static void move(Path file, Path directory) throws IOException {
        Files.move(file, directory.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
}
