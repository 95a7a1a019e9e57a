package io.dsfm.ratis.stored.backup;

/**
 * Where a restore or a replay stops: at a sequence or a time, whichever comes first.
 *
 * @param sequence the last input to restore
 * @param timestampNanos the last log time to restore, in nanoseconds since the epoch
 */
public record RestorePoint(long sequence, long timestampNanos) {

    public static final RestorePoint END = new RestorePoint(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Returns the point after the input with this sequence, whatever its time. */
    public static RestorePoint at(long sequence) {
        return new RestorePoint(sequence, END.timestampNanos);
    }

    public boolean hasSequence() {
        return sequence != END.sequence;
    }

    public boolean hasTime() {
        return timestampNanos != END.timestampNanos;
    }
}
