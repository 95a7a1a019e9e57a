package io.dsfm.ratis.raft.segment;

import java.io.IOException;

/**
 * Decides whether the bytes after the last valid record of the open segment are a torn write or corruption.
 *
 * <p>After a power failure, records that were not fsynced may be partly present: each sector is either written or still
 * zero. Records that were fsynced, and so may have been acknowledged, are complete unless they were corrupted later.
 *
 * <p>Threading: one thread.
 */
final class TailScan {

    /** The unit that a disk writes atomically. */
    private static final int SECTOR_BYTES = 512;

    private static final int VARINT_BYTES_MAX = 10;

    private final FileWindow window;
    /** The end of the last valid record. */
    private final long position;
    /** The index expected at that position. */
    private final long nextIndex;
    /** The position after the last non-zero byte. */
    private long contentEnd;

    private long lastIndex;

    TailScan(FileWindow window, long position, long nextIndex) {
        this.window = window;
        this.position = position;
        this.nextIndex = nextIndex;
        this.lastIndex = nextIndex;
    }

    /** Returns the index of the last valid record that {@link #classify} found, or else the expected index. */
    long lastIndex() {
        return lastIndex;
    }

    /** What follows the last valid record. */
    enum Tail {
        /** Nothing but zeros. */
        CLEAN,
        /** An incomplete record with no valid one after it. */
        TORN,
        /** Missing sectors followed by valid records, all of which could belong to one unsynced write. */
        OUT_OF_ORDER,
        /** Completely written records that were damaged later. */
        CORRUPT
    }

    /** Returns the position of the first valid record with the expected index and this term, or -1. */
    long search(long term) throws IOException {
        findContentEnd();
        long at = position;
        while (at < contentEnd) {
            int recordBytes = validRecordBytes(at, 0);
            if (recordBytes > 0 && indexAt(at) == nextIndex) {
                return varint(at + varintBytes(at) + 1) == term ? at : -1;
            }
            at += Math.max(1, recordBytes);
        }
        return -1;
    }

    private void findContentEnd() throws IOException {
        contentEnd = position;
        for (long at = position; window.at(at) != FileWindow.EOF; at++) {
            if (window.at(at) != 0) {
                contentEnd = at + 1;
            }
        }
    }

    Tail classify() throws IOException {
        findContentEnd();
        if (contentEnd == position) {
            return Tail.CLEAN;
        }
        long firstValid = -1;
        long last = nextIndex;
        for (long at = position + 1; at < contentEnd; at++) {
            int recordBytes = validRecordBytes(at, last);
            if (recordBytes > 0) {
                firstValid = firstValid < 0 ? at : firstValid;
                last = indexAt(at);
                at += recordBytes - 1;
            }
        }
        lastIndex = last;
        if (firstValid >= 0) {
            boolean mayBeOneWrite = last - nextIndex < SegmentFile.UNSYNCED_ENTRIES_MAX;
            return mayBeOneWrite && hasHole(firstValid) ? Tail.OUT_OF_ORDER : Tail.CORRUPT;
        }
        return recordEnd(position) == contentEnd && !hasHole(contentEnd) ? Tail.CORRUPT : Tail.TORN;
    }

    /** Whether a sector, or the part of one after {@link #position}, is still zero before {@code limit}. */
    private boolean hasHole(long limit) throws IOException {
        long start = position;
        for (long end = nextSector(start); end <= limit; end = nextSector(start)) {
            if (isZero(start, end)) {
                return true;
            }
            start = end;
        }
        return false;
    }

    private static long nextSector(long at) {
        return (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    private boolean isZero(long from, long end) throws IOException {
        for (long at = from; at < end; at++) {
            if (window.at(at) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the length of the record at this position, or 0 if it is invalid or precedes {@code indexMin}. */
    private int validRecordBytes(long at, long indexMin) throws IOException {
        long end = recordEnd(at);
        if (end < 0 || end > contentEnd + RecordReader.CRC_BYTES || indexAt(at) < indexMin) {
            return 0;
        }
        int length = (int) (end - at);
        byte[] bytes = window.bytes(at, length);
        return bytes != null && RecordReader.hasValidChecksum(bytes, 0, length) ? length : 0;
    }

    /** Returns the end of the record at this position according to its length, or -1 if the length is invalid. */
    private long recordEnd(long at) throws IOException {
        long length = varint(at);
        return length <= 0 || length > RecordReader.RECORD_BYTES_MAX
                ? -1
                : at + varintBytes(at) + length + RecordReader.CRC_BYTES;
    }

    /** Returns the index field of the record at this position, or -1 if the bytes do not look like a record. */
    private long indexAt(long at) throws IOException {
        long term = at + varintBytes(at);
        if (window.at(term) != StoredEntry.TERM_TAG) {
            return -1;
        }
        long index = term + 1 + varintBytes(term + 1);
        return window.at(index) == StoredEntry.INDEX_TAG ? varint(index + 1) : -1;
    }

    private long varint(long at) throws IOException {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            int next = window.at(at + i);
            if (next == FileWindow.EOF) {
                return -1;
            }
            value |= (long) (next & 0x7f) << 7 * i;
            if (next < 0x80) {
                return value;
            }
        }
        return -1;
    }

    private int varintBytes(long at) throws IOException {
        int bytes = 1;
        while (bytes < VARINT_BYTES_MAX && window.at(at + bytes - 1) >= 0x80) {
            bytes++;
        }
        return bytes;
    }
}
