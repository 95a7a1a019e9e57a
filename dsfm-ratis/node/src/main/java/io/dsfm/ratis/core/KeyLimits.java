package io.dsfm.ratis.core;

import io.dsfm.statemachine.Digest64;

/**
 * The retention of idempotency keys, in log time. It affects execution, and is therefore replicated through the log.
 *
 * @param minRetentionNanos a key is kept at least this long; a full table refuses new keys instead
 * @param retentionNanos a key is kept at most this long
 * @param bytesMax the size of the protected keys at which new keys are refused
 * @param softBytesMax the size above which the oldest unprotected keys are evicted
 * @param isCompact whether keys are counted and written as in snapshot format 4. Format 3 has only one size limit
 */
public record KeyLimits(
        long minRetentionNanos, long retentionNanos, long bytesMax, long softBytesMax, boolean isCompact) {

    /** The limits in effect until a leader appends others. They are part of the log format and must not change. */
    public static final KeyLimits INITIAL = new KeyLimits(300_000_000_000L, 86_400_000_000_000L, 64L << 20);

    /** The largest limit that a member with keys on its heap can be configured with. */
    private static final long HEAP_BYTES_MAX = 4L << 30;

    private static final int COMPACT_KEY_BYTES = 52;
    private static final int FIXED_KEY_BYTES = 88;

    /** See {@link #recordsText}. Part of the log format. */
    private static final int TEXT_MARK_NANOS = 1;

    private static final int MICROSECOND_NANOS = 1_000;

    public KeyLimits {
        boolean areTimesValid = minRetentionNanos >= 1 && retentionNanos >= minRetentionNanos;
        boolean areSizesValid = softBytesMax >= 1 && bytesMax >= softBytesMax;
        if (!areTimesValid || !areSizesValid) {
            throw new IllegalArgumentException("invalid limits for idempotency keys: minRetentionNanos="
                    + minRetentionNanos + ", retentionNanos=" + retentionNanos + ", bytesMax=" + bytesMax
                    + ", softBytesMax=" + softBytesMax);
        }
    }

    /** Creates limits of format 3. */
    public KeyLimits(long minRetentionNanos, long retentionNanos, long bytesMax) {
        this(minRetentionNanos, retentionNanos, bytesMax, bytesMax, false);
    }

    /** Returns the limits for a group in which some member reads only format 3, and keeps all keys on its heap. */
    public KeyLimits forOlderMembers() {
        return new KeyLimits(minRetentionNanos, retentionNanos, Math.min(softBytesMax, HEAP_BYTES_MAX));
    }

    /**
     * Whether the log records the text of each key. The mark is a retention of whole microseconds plus one nanosecond.
     * Every snapshot and backup has the retention, so the mark needs no format of its own.
     */
    public boolean recordsText() {
        return isCompact && retentionNanos % MICROSECOND_NANOS == TEXT_MARK_NANOS;
    }

    /** Returns these compact limits with the mark of {@link #recordsText}, which never shortens the retention. */
    public KeyLimits recordingText() {
        long markedNanos = retentionNanos + Math.floorMod(TEXT_MARK_NANOS - retentionNanos, MICROSECOND_NANOS);
        return new KeyLimits(minRetentionNanos, markedNanos, bytesMax, softBytesMax, true);
    }

    /** What a key counts towards the limits besides its output, which has 12 bytes of framing. Part of the log format. */
    int keyBytes() {
        return isCompact ? COMPACT_KEY_BYTES : FIXED_KEY_BYTES;
    }

    /** Returns the values that the log and snapshots store. */
    long[] fields() {
        return isCompact
                ? new long[] {minRetentionNanos, retentionNanos, bytesMax, softBytesMax}
                : new long[] {minRetentionNanos, retentionNanos, bytesMax};
    }

    long digest() {
        long digest = Digest64.append(Digest64.append(Digest64.mix(minRetentionNanos), retentionNanos), bytesMax);
        return isCompact ? Digest64.append(digest, softBytesMax) : digest;
    }
}
