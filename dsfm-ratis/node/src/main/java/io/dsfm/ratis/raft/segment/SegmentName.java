package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A segment file and the index range in its name.
 *
 * @param endIndex the last index, or {@link SegmentFile#OPEN_END} if a node may still append to the segment
 */
public record SegmentName(Path path, long firstIndex, long endIndex) {

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    /** Parses a file name, or returns empty if it is not a segment's. */
    static Optional<SegmentName> of(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (!name.matches()) {
            return Optional.empty();
        }
        boolean isOpen = name.group(1) != null;
        long first = Long.parseLong(name.group(isOpen ? 1 : 2));
        return Optional.of(new SegmentName(path, first, isOpen ? SegmentFile.OPEN_END : Long.parseLong(name.group(3))));
    }

    /** The name of a new segment. */
    public static SegmentName open(Path directory, long firstIndex) {
        return new SegmentName(directory.resolve("log_inprogress_" + firstIndex), firstIndex, SegmentFile.OPEN_END);
    }

    /** This segment's name once it is closed. */
    public SegmentName endingAt(long lastIndex) {
        return new SegmentName(path.resolveSibling("log_" + firstIndex + "-" + lastIndex), firstIndex, lastIndex);
    }

    /** Lists the segments in a directory in index order. */
    public static List<SegmentName> in(Path directory) throws IOException {
        return FileTree.list(directory, "log_*").stream()
                .flatMap(file -> of(file).stream())
                .sorted(Comparator.comparingLong(SegmentName::firstIndex))
                .toList();
    }

    /** Whether a node may still append to the segment. */
    public boolean isOpen() {
        return endIndex == SegmentFile.OPEN_END;
    }
}
