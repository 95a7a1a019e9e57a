package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.raft.segment.SegmentName;
import java.util.Arrays;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.jspecify.annotations.Nullable;

/**
 * The index of one segment: each entry's term, kind and place in the file, and the entries that are still cached. It
 * is ahead of the file by whatever the {@link LogWorker} has yet to do.
 *
 * <p>Threading: guarded by the log's monitor.
 */
final class Segment {

    private static final int INITIAL_CAPACITY = 64;

    final SegmentPath file;
    final long firstIndex;

    /** Whether it was indexed from a {@code SegmentOutline}. */
    boolean isSkimmed;

    private int count;
    private long[] terms = new long[INITIAL_CAPACITY];
    private LogEntryBodyCase[] kinds = new LogEntryBodyCase[INITIAL_CAPACITY];
    private @Nullable LogEntryProto[] cached = new LogEntryProto[INITIAL_CAPACITY];

    /** The file position after each record. */
    private int[] ends = new int[INITIAL_CAPACITY];

    Segment(SegmentName name) {
        this.file = new SegmentPath(name);
        this.firstIndex = name.firstIndex();
    }

    /** Adds the next entry, and caches it unless {@code entry} is null. */
    void add(long term, LogEntryBodyCase kind, int recordBytes, @Nullable LogEntryProto entry) {
        if (count == ends.length) {
            terms = Arrays.copyOf(terms, 2 * count);
            kinds = Arrays.copyOf(kinds, 2 * count);
            cached = Arrays.copyOf(cached, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }
        terms[count] = term;
        kinds[count] = kind;
        cached[count] = entry;
        ends[count] = Math.addExact(sizeBytes(), recordBytes);
        count++;
    }

    void removeLast() {
        count--;
    }

    boolean isEmpty() {
        return count == 0;
    }

    long lastIndex() {
        return firstIndex + count - 1;
    }

    int sizeBytes() {
        return position(firstIndex + count);
    }

    /** The file position of an entry, or of the one that would follow the last. */
    int position(long index) {
        return index == firstIndex ? RecordReader.HEADER.length() : ends[slot(index - 1)];
    }

    int recordBytes(long index) {
        return position(index + 1) - position(index);
    }

    long term(long index) {
        return terms[slot(index)];
    }

    LogEntryBodyCase kind(long index) {
        return kinds[slot(index)];
    }

    @Nullable
    LogEntryProto cached(long index) {
        return cached[slot(index)];
    }

    void evict(long index) {
        cached[slot(index)] = null;
    }

    private int slot(long index) {
        return (int) Objects.checkIndex(index - firstIndex, count);
    }
}
