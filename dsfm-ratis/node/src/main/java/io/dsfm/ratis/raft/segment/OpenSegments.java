package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.segment.SegmentFile.EntryReader;
import io.dsfm.ratis.raft.segment.SegmentFile.SegmentEnd;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A contiguous run of log segments. All are opened up front, so a running node cannot affect the reader, except by
 * truncating uncommitted entries.
 *
 * <p>Threading: one thread.
 */
public final class OpenSegments implements Closeable {

    /** In index order, without gaps. */
    private final List<SegmentFile> segments;
    /** Whether the node is stopped, so that the log no longer grows. */
    private final boolean isStopped;

    private final String missing;
    private @Nullable Path lastRead;

    private OpenSegments(List<SegmentFile> segments, boolean isStopped, String missing) {
        this.segments = segments;
        this.isStopped = isStopped;
        this.missing = missing;
    }

    /**
     * Opens the segments in a directory, from the last gap to the end.
     *
     * @throws java.nio.file.NoSuchFileException if the node renamed or deleted a segment concurrently
     */
    public static OpenSegments in(Path directory) throws IOException {
        return among(SegmentName.in(directory));
    }

    /** Like {@link #in}, among these segments, which are in index order. */
    public static OpenSegments among(List<SegmentName> all) throws IOException {
        int first = Math.max(0, all.size() - 1);
        while (first > 0 && all.get(first - 1).endIndex() + 1 == all.get(first).firstIndex()) {
            first--;
        }
        return open(all.subList(first, all.size()), false, "");
    }

    /**
     * Opens the segments that follow an index, up to the first gap. Earlier segments are not opened, so that the node
     * can reclaim their space.
     *
     * @param coveredIndex the last entry that the caller does not need; -1 for none
     * @param isStopped whether the node is stopped
     * @throws java.nio.file.NoSuchFileException if the node renamed or deleted a segment concurrently
     */
    public static OpenSegments after(Path directory, long coveredIndex, boolean isStopped) throws IOException {
        return after(SegmentName.in(directory), coveredIndex, isStopped);
    }

    /** Like {@link #after(Path, long, boolean)}, among these segments, which are in index order. */
    public static OpenSegments after(List<SegmentName> all, long coveredIndex, boolean isStopped) throws IOException {
        List<SegmentName> chosen = new ArrayList<>();
        long next = coveredIndex + 1;
        for (SegmentName segment : all) {
            if (segment.endIndex() < coveredIndex) {
                continue;
            }
            boolean isContiguous = chosen.isEmpty() ? segment.firstIndex() <= next : segment.firstIndex() == next;
            if (!isContiguous) {
                String missing = "entries " + next + " to " + (segment.firstIndex() - 1) + " are missing before "
                        + segment.path();
                return open(chosen, isStopped, missing);
            }
            chosen.add(segment);
            next = segment.endIndex() + 1;
        }
        return open(chosen, isStopped, "");
    }

    private static OpenSegments open(List<SegmentName> names, boolean isStopped, String missing) throws IOException {
        List<SegmentFile> opened = new ArrayList<>();
        boolean isOpened = false;
        try {
            for (SegmentName name : names) {
                opened.add(new SegmentFile(name));
            }
            isOpened = true;
            return new OpenSegments(List.copyOf(opened), isStopped, missing);
        } finally {
            if (!isOpened) {
                closeAll(opened);
            }
        }
    }

    /** Describes the gap after the last segment, or returns an empty string if there is none. */
    public String missing() {
        return missing;
    }

    public boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns the first index. There must be at least one segment. */
    public long firstIndex() {
        return segments.get(0).name().firstIndex();
    }

    /**
     * Passes the entries from {@code fromIndex} to the reader, in order, until the end or until it returns false.
     *
     * @return where reading ended
     * @throws DamagedSegmentException if an entry is damaged
     */
    public SegmentEnd read(long fromIndex, EntryReader reader)
            throws IOException, DamagedDataException, DamagedSegmentException {
        SegmentEnd end = new SegmentEnd(fromIndex - 1, "", false);
        for (SegmentFile segment : segments) {
            if (segment.name().endIndex() >= fromIndex) {
                lastRead = segment.name().path();
                EntryReader wanted = entry -> entry.index() < fromIndex || reader.onEntry(entry);
                end = isStopped && segment.name().isOpen() ? readAfterCrash(segment, wanted) : segment.read(wanted);
                if (end.wasStopped()) {
                    break;
                }
            }
        }
        return end;
    }

    /** Reads the open segment with the rules that a node applies at recovery. */
    private static SegmentEnd readAfterCrash(SegmentFile segment, EntryReader reader)
            throws IOException, DamagedDataException, DamagedSegmentException {
        long[] last = {segment.name().firstIndex() - 1};
        boolean[] wasStopped = {false};
        segment.readAfterCrash(entry -> {
            last[0] = entry.index();
            wasStopped[0] = !reader.onEntry(entry);
            return !wasStopped[0];
        });
        return new SegmentEnd(last[0], "", wasStopped[0]);
    }

    public Path lastRead() {
        return Objects.requireNonNull(lastRead, "nothing was read");
    }

    @Override
    public void close() throws IOException {
        closeAll(segments);
    }

    private static void closeAll(List<SegmentFile> segments) throws IOException {
        for (SegmentFile segment : segments) {
            segment.close();
        }
    }
}
