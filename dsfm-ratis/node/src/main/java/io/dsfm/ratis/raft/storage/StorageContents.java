package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.raft.segment.SegmentSurvey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tells what Ratis's storage directory holds, for a group of any name. */
public final class StorageContents {

    private StorageContents() {}

    public static boolean hasVote(Path storage) throws IOException {
        return any(storage, file -> file.getFileName().toString().equals(StoredVote.FILE));
    }

    public static boolean hasSnapshot(Path storage) throws IOException {
        return any(storage, file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"));
    }

    /** Whether the log ever had an entry. A corrupt or torn log counts; log recovery deals with it later. */
    public static boolean hasLog(Path storage) throws IOException {
        List<Path> segments;
        try (Stream<Path> files = Files.walk(storage)) {
            segments = files.filter(file -> file.getFileName().toString().startsWith("log_"))
                    .map(Path::getParent)
                    .distinct()
                    .toList();
        }
        for (Path directory : segments) {
            SegmentSurvey log = SegmentSurvey.of(directory, -1);
            if (log.lastIndex() >= 0 || log.tornWrite() != null || !log.damage().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static boolean any(Path storage, Predicate<Path> matches) throws IOException {
        if (!Files.isDirectory(storage)) {
            return false;
        }
        try (Stream<Path> files = Files.walk(storage)) {
            return files.filter(Files::isRegularFile).anyMatch(matches);
        }
    }
}
