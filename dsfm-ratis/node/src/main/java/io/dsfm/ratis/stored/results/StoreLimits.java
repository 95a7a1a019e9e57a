package io.dsfm.ratis.stored.results;

/**
 * Retention limits. The newest result is retained regardless of its size.
 *
 * @param memoryResults the maximum number of results in memory
 * @param memoryBytes the maximum bytes in memory
 * @param diskResults the maximum number of results on disk, to within one segment
 * @param diskBytes the maximum bytes on disk, to within one segment; 0 disables the disk
 */
public record StoreLimits(int memoryResults, long memoryBytes, long diskResults, long diskBytes) {

    private static final long SEGMENT_BYTES_MIN = 64 << 10;
    private static final long SEGMENT_BYTES_MAX = 64 << 20;
    private static final int SEGMENTS = 16;
    /** Deleting a larger file would delay the Raft log's writes for too long. */
    private static final long SEGMENT_BYTES_USUAL = 8 << 20;
    /** Segments grow beyond the usual size to stay under this count, because readers and backups hold them open. */
    private static final int SEGMENTS_MANY = 128;

    /** Whether the disk always retains the results that would be in memory, even just after it has dropped a file. */
    boolean diskCoversMemory() {
        return diskResults / 2 >= memoryResults && diskBytes / 2 >= memoryBytes;
    }

    /** Returns the size at which a new segment is started. */
    long segmentBytes() {
        long bytes = Math.max(Math.min(SEGMENT_BYTES_USUAL, diskBytes / SEGMENTS), diskBytes / SEGMENTS_MANY);
        return Math.max(SEGMENT_BYTES_MIN, Math.min(SEGMENT_BYTES_MAX, bytes));
    }

    /** Returns the result count at which a new segment is started. */
    long segmentResults() {
        return Math.max(1, diskResults / SEGMENTS);
    }
}
