package io.dsfm.ratis.verify;

import io.dsfm.ratis.raft.storage.RaftDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The layout of a data directory. */
record StoredFiles(Path directory, RaftDirectory group) {

    static StoredFiles in(Path directory, String group) {
        return new StoredFiles(directory, RaftDirectory.of(directory, group));
    }

    /** The directory with the result stream. */
    Path results() {
        return directory.resolve("stream");
    }

    /** Returns the size and modification time of each log and snapshot file, to detect concurrent changes. */
    SortedMap<Path, String> fingerprints() throws IOException {
        SortedMap<Path, String> fingerprints = new TreeMap<>();
        List<Path> directories = group.snapshotDirectories();
        if (Files.isDirectory(group.segments())) {
            directories.add(group.segments());
        }
        for (Path each : directories) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(each)) {
                for (Path file : files) {
                    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    fingerprints.put(file, attributes.size() + " " + attributes.lastModifiedTime());
                }
            }
        }
        return fingerprints;
    }
}
