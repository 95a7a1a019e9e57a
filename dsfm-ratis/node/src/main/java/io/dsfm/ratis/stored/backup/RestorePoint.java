package io.dsfm.ratis.stored.backup;

/**
 * Where a restore stops: at a sequence or a time, whichever comes first.
 *
 * @param sequence the last input to restore
 * @param timestampNanos the last log time to restore, in nanoseconds since the epoch
 */
public record RestorePoint(long sequence, long timestampNanos) {

    public static final RestorePoint END = new RestorePoint(Long.MAX_VALUE, Long.MAX_VALUE);
}
