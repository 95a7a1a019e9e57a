package io.dsfm.ratis.core.base.log;

import io.dsfm.statemachine.Digest64;

/**
 * Adapts {@link KeyLimits} to the encoding of version 1.0, which has no field for the feature level. It marks {@link
 * KeyFormat#COMPACT_WITH_TEXT} by a retention of whole microseconds plus one nanosecond. Snapshots and digests keep this
 * encoding, and so does the log of a group that can still go back to 1.0.
 */
public final class LegacyKeyLimits {

    private static final int TEXT_MARK_NANOS = 1;
    private static final int MICROSECOND_NANOS = 1_000;

    private LegacyKeyLimits() {}

    public static long[] encode(KeyLimits limits) {
        return limits.isCompact()
                ? new long[] {limits.minRetentionNanos(), expiryNanos(limits), limits.bytesMax(), limits.softBytesMax()}
                : new long[] {limits.minRetentionNanos(), expiryNanos(limits), limits.bytesMax()};
    }

    public static KeyLimits decodeCompact(long minRetentionNanos, long expiryNanos, long bytesMax, long softBytesMax) {
        boolean isMarked = expiryNanos % MICROSECOND_NANOS == TEXT_MARK_NANOS;
        long retentionNanos = isMarked && expiryNanos > minRetentionNanos ? expiryNanos - TEXT_MARK_NANOS : expiryNanos;
        return new KeyLimits(
                minRetentionNanos,
                retentionNanos,
                bytesMax,
                softBytesMax,
                isMarked ? KeyFormat.COMPACT_WITH_TEXT : KeyFormat.COMPACT);
    }

    /** Rounds the retention of compact limits, so that a snapshot gives back equal limits. */
    static KeyLimits round(KeyLimits limits) {
        return decodeCompact(limits.minRetentionNanos(), expiryNanos(limits), limits.bytesMax(), limits.softBytesMax());
    }

    /** Returns the retention with its mark. Version 1.0 keeps a key this long, so every replica and replay must. */
    public static long expiryNanos(KeyLimits limits) {
        long nanos = limits.retentionNanos();
        return limits.recordsText() ? nanos + Math.floorMod(TEXT_MARK_NANOS - nanos, MICROSECOND_NANOS) : nanos;
    }

    public static long digest(KeyLimits limits) {
        long digest = Digest64.append(Digest64.mix(limits.minRetentionNanos()), expiryNanos(limits));
        digest = Digest64.append(digest, limits.bytesMax());
        return limits.isCompact() ? Digest64.append(digest, limits.softBytesMax()) : digest;
    }
}
