package io.dsfm.ratis.stored.replay;

/**
 * The inputs to replay and report, by sequence.
 *
 * @param from the first sequence, inclusive, or {@link #NEWEST} or {@link #OLDEST}
 * @param to the last sequence, inclusive, or {@link #END}
 * @param every the state digest is reported at every multiple of this number, and at the end
 */
public record ReplayRange(long from, long to, long every) {

    /** Start from the newest snapshot, as a node does. */
    public static final long NEWEST = 0;
    /** Start from the oldest available state. */
    public static final long OLDEST = -1;
    /** Continue to the end of the log. */
    public static final long END = Long.MAX_VALUE;

    public ReplayRange {
        if (from < OLDEST || to < 1 || from > to || every < 1) {
            throw new IllegalArgumentException("invalid replay range: from=" + from + ", to=" + to + ", every=" + every
                    + "; accepted: 1 <= from <= to, every >= 1");
        }
    }

    /** Returns the highest sequence of a snapshot from which this range can be replayed. */
    long startSequenceMax() {
        return from > 0 ? from - 1 : to;
    }

    boolean isReported(long sequence) {
        boolean isInRange = sequence >= from && sequence <= to;
        return sequence == to || (isInRange && sequence % every == 0);
    }
}
