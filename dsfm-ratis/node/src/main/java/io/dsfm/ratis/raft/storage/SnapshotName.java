package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.util.MD5FileUtil;

/** A snapshot file, and the last included entry according to its name. */
public record SnapshotName(Path file, long term, long index) {

    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    public EntryId entry() {
        return new EntryId(term, index);
    }

    public Path checksumFile() {
        return MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
    }

    /** Deletes the file and its checksum. The space is freed later, so that the disk does not free it together with the purged log. */
    public void delete() throws IOException {
        try (DeferredDeletion held = DeferredDeletion.ofSnapshot(file)) {
            Files.deleteIfExists(file);
        }
        Files.deleteIfExists(checksumFile());
    }

    /** Returns the name that this snapshot has in another directory. */
    public SnapshotName movedTo(Path directory) {
        return new SnapshotName(directory.resolve(file.getFileName()), term, index);
    }

    /** Lists the snapshots in a directory from file names alone, newest first. */
    public static List<SnapshotName> in(Path directory) throws IOException {
        List<SnapshotName> found = new ArrayList<>();
        for (Path file : FileTree.list(directory, "snapshot.*")) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches()) {
                found.add(new SnapshotName(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
            }
        }
        found.sort(Comparator.comparingLong(SnapshotName::index).reversed());
        return found;
    }
}
