package io.dsfm.ratis.core.base.log;

/**
 * The retention of idempotency keys, in log time. It affects execution, and is therefore replicated through the log.
 *
 * @param minRetentionNanos a key is kept at least this long; a full table refuses new keys instead
 * @param retentionNanos a key is kept at most this long
 * @param bytesMax the size of the protected keys at which new keys are refused
 * @param softBytesMax the size above which the oldest unprotected keys are evicted
 */
public record KeyLimits(
        long minRetentionNanos, long retentionNanos, long bytesMax, long softBytesMax, KeyFormat format) {

    /** The limits in effect until a leader appends others. They are part of the log format and must not change. */
    public static final KeyLimits INITIAL = new KeyLimits(300_000_000_000L, 86_400_000_000_000L, 64L << 20);

    /** The largest limit that a member with keys on its heap can be configured with. */
    private static final long HEAP_BYTES_MAX = 4L << 30;

    private static final int COMPACT_KEY_BYTES = 52;
    private static final int FIXED_KEY_BYTES = 88;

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
        this(minRetentionNanos, retentionNanos, bytesMax, bytesMax, KeyFormat.FIXED);
    }

    /** Returns the limits for a group in which some member reads only format 3, and keeps all keys on its heap. */
    public KeyLimits forOlderMembers() {
        return new KeyLimits(minRetentionNanos, retentionNanos, Math.min(softBytesMax, HEAP_BYTES_MAX));
    }

    public boolean isCompact() {
        return format != KeyFormat.FIXED;
    }

    /** Whether the log records the text of each key. */
    public boolean recordsText() {
        return format == KeyFormat.COMPACT_WITH_TEXT;
    }

    public KeyLimits recordingText() {
        return LegacyKeyLimits.round(
                new KeyLimits(minRetentionNanos, retentionNanos, bytesMax, softBytesMax, KeyFormat.COMPACT_WITH_TEXT));
    }

    /** What a key counts towards the limits besides its output, which has 12 bytes of framing. Part of the log format. */
    public int keyBytes() {
        return isCompact() ? COMPACT_KEY_BYTES : FIXED_KEY_BYTES;
    }
}
