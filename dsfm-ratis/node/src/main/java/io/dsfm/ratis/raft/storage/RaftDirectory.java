package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The layout of Ratis's directory for a group, which does not exist before the node's first start. Nothing here writes.
 */
public record RaftDirectory(Path path) {

    public static RaftDirectory of(Path dataDirectory, String group) {
        return new RaftDirectory(dataDirectory.resolve("raft").resolve(id(group).toString()));
    }

    public static UUID id(String group) {
        return UUID.nameUUIDFromBytes(("dsfm:" + group).getBytes(StandardCharsets.UTF_8));
    }

    /** Ratis's storage directory, which contains this one. */
    public Path storage() {
        return Objects.requireNonNull(path.getParent());
    }

    /** Where the node that owns this directory puts its damaged files. */
    public DamagedFiles damagedFiles() {
        return new DamagedFiles(
                Objects.requireNonNull(storage().toAbsolutePath().getParent()));
    }

    /** The directory with the log and the {@link StoredVote}. */
    public Path segments() {
        return path.resolve("current");
    }

    public Path snapshots() {
        return path.resolve("sm");
    }

    /** The directory for local snapshots, which Ratis does not know of. It exists only once there has been one. */
    public Path localSnapshots() {
        return path.resolve("local");
    }

    /** The directory of the {@link RetainedFiles}, which Ratis does not know of. It exists only once there have been some. */
    public Path retained() {
        return path.resolve("retained");
    }

    /** The directory for incomplete snapshots. */
    public Path temporary() {
        return path.resolve("tmp");
    }

    /** The name of the snapshot that ends with {@code last}. */
    public SnapshotName snapshot(EntryId last) {
        return new SnapshotName(
                snapshots().resolve("snapshot." + last.term() + "_" + last.index()), last.term(), last.index());
    }

    /** The directories with snapshots, including any left by an {@link InterruptedInstallation}. */
    public List<Path> snapshotDirectories() throws IOException {
        return Files.isDirectory(path) ? FileTree.list(path, "sm*") : new ArrayList<>();
    }

    /** The snapshots in all {@link #snapshotDirectories}, newest first. */
    public List<SnapshotName> allSnapshots() throws IOException {
        List<SnapshotName> all = new ArrayList<>();
        for (Path directory : snapshotDirectories()) {
            all.addAll(SnapshotName.in(directory));
        }
        all.sort(Comparator.comparingLong(SnapshotName::index).reversed());
        return all;
    }

    /** The last entry of the newest of {@link #allSnapshots}; term 0 and index -1 if there is none. */
    public EntryId newestSnapshot() throws IOException {
        return allSnapshots().stream().findFirst().map(SnapshotName::entry).orElse(new EntryId(0, -1));
    }

    /** Describes the segments that are damaged, or missing after {@code coveredIndex}. */
    public List<String> findDamage(long coveredIndex) {
        try {
            return SegmentSurvey.of(segments(), coveredIndex).damage();
        } catch (IOException e) {
            return List.of(); // an unreadable directory says nothing about its segments
        }
    }
}
