package io.dsfm.ratis.node.release.stream;

/**
 * Divides the age limit of the result stream. A file is deleted whole, by the age of its newest result. Its oldest result
 * is then at most this old, as a part of the limit:
 *
 * <pre>
 *  4/32  the span of the file
 * 24/32  the retention of its newest result
 *  1/32  the wait for the next check
 * -----
 * 29/32
 * </pre>
 */
public final class ResultErasure {

    private ResultErasure() {}

    /** Returns the log time between the first and the last result of a file, at most. */
    static long fileSpanNanos(long limitNanos) {
        return limitNanos / 8;
    }

    /** Returns how long a result stays, at least. Subscribers must not lag more. */
    static long retentionNanos(long limitNanos) {
        return limitNanos / 4 * 3;
    }

    /** Returns the time between calls of {@link StreamAgent#expire}, at most. */
    public static long pollNanos(long limitNanos) {
        return limitNanos / 32;
    }
}
