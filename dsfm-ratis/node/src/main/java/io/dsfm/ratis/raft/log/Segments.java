package io.dsfm.ratis.raft.log;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The contiguous segments of a log, none of them empty, with a cache of the newest entries.
 *
 * <p>Threading: guarded by the log's monitor, except for {@link #firstIndex}.
 */
final class Segments {

    // The cache is small because each young collection copies it. Older entries come from the page cache.
    private static final int CACHED_BYTES_MAX = 4 << 20;
    static final int CACHED_ENTRIES_MAX = 2_048;

    /** Large entries may exceed the limit up to this one, to keep {@link SegmentLog#RECENT_ENTRIES}. */
    private static final int RECENT_BYTES_MAX = 24 << 20;

    private final List<Segment> all = new ArrayList<>();

    private volatile long firstIndex = RaftLog.INVALID_LOG_INDEX;

    /** How many entries at the end of the log are cached. */
    private int cachedEntries;

    private long cachedBytes;

    boolean isEmpty() {
        return all.isEmpty();
    }

    long firstIndex() {
        return firstIndex;
    }

    private void publishFirstIndex() {
        firstIndex = isEmpty() ? RaftLog.INVALID_LOG_INDEX : all.get(0).firstIndex;
    }

    long lastIndex() {
        return isEmpty() ? RaftLog.INVALID_LOG_INDEX : last().lastIndex();
    }

    Segment last() {
        return all.get(all.size() - 1);
    }

    long sizeBytes() {
        return all.stream().mapToLong(Segment::sizeBytes).sum();
    }

    List<Segment> damaged() {
        return all.stream().filter(segment -> segment.file.isDamaged()).toList();
    }

    long damagedThrough() {
        return damaged().stream().mapToLong(Segment::lastIndex).max().orElse(RaftLog.INVALID_LOG_INDEX);
    }

    boolean contains(long index) {
        return !isEmpty() && firstIndex() <= index && index <= lastIndex();
    }

    /** The segment of an entry that the log contains. */
    Segment of(long index) {
        int low = 0;
        int high = all.size() - 1;
        while (all.get(high).firstIndex > index) {
            int middle = (low + high) >>> 1;
            if (all.get(middle).lastIndex() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return all.get(high);
    }

    void add(Segment segment) {
        all.add(segment);
        publishFirstIndex();
    }

    /** Adds a closed segment that ends directly before the others. */
    void addFirst(Segment segment) {
        all.add(0, segment);
        publishFirstIndex();
    }

    /** Adds an entry to the last segment. */
    void append(LogEntryProto entry, int recordBytes) {
        last().add(entry.getTerm(), entry.getLogEntryBodyCase(), recordBytes, entry);
        cachedEntries++;
        cachedBytes += recordBytes;
    }

    /** Shrinks the cache to its limits, but keeps the entries after {@code index}. */
    void evictThrough(long index) {
        while (isCacheFull() && firstCachedIndex() <= index) {
            evict(firstCachedIndex());
        }
    }

    /** Removes the entries from {@code index} on, and returns the files that have none left, newest first. */
    List<SegmentPath> truncate(long index) {
        List<SegmentPath> emptied = new ArrayList<>();
        while (contains(index)) {
            if (cachedEntries > 0) {
                evict(lastIndex());
            }
            last().removeLast();
            if (last().isEmpty()) {
                emptied.add(all.remove(all.size() - 1).file);
            }
        }
        publishFirstIndex();
        return emptied;
    }

    /** Removes the segments that end at or before {@code index}, and returns their files, oldest first. */
    List<SegmentPath> purge(long index) {
        List<SegmentPath> purged = new ArrayList<>();
        while (!isEmpty() && all.get(0).lastIndex() <= index) {
            while (firstCachedIndex() <= all.get(0).lastIndex()) {
                evict(firstCachedIndex());
            }
            purged.add(all.remove(0).file);
        }
        publishFirstIndex();
        return purged;
    }

    private boolean isCacheFull() {
        int bytesMax = cachedEntries > SegmentLog.RECENT_ENTRIES ? CACHED_BYTES_MAX : RECENT_BYTES_MAX;
        return cachedEntries > CACHED_ENTRIES_MAX || cachedBytes > bytesMax;
    }

    private long firstCachedIndex() {
        return lastIndex() + 1 - cachedEntries;
    }

    private void evict(long index) {
        Segment segment = of(index);
        segment.evict(index);
        cachedEntries--;
        cachedBytes -= segment.recordBytes(index);
    }
}
