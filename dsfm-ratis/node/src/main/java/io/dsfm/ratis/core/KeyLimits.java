package io.dsfm.ratis.core;

import io.dsfm.statemachine.Digest64;

/**
 * The retention of idempotency keys, in log time. It affects execution, and is therefore replicated through the log.
 *
 * @param minRetentionNanos a key is kept at least this long; a full table refuses new keys instead
 * @param retentionNanos a key is kept at most this long
 * @param bytesMax the size above which the oldest keys are evicted
 */
public record KeyLimits(long minRetentionNanos, long retentionNanos, long bytesMax) {

    /** The limits in effect until a leader appends others. They are part of the log format and must not change. */
    public static final KeyLimits INITIAL = new KeyLimits(300_000_000_000L, 86_400_000_000_000L, 64L << 20);

    /** Rejects values below 1, and a minimum above the maximum. */
    public KeyLimits {
        if (minRetentionNanos < 1 || retentionNanos < minRetentionNanos || bytesMax < 1) {
            throw new IllegalArgumentException("invalid limits for idempotency keys: minRetentionNanos="
                    + minRetentionNanos + ", retentionNanos=" + retentionNanos + ", bytesMax=" + bytesMax);
        }
    }

    long digest() {
        return Digest64.append(Digest64.append(Digest64.mix(minRetentionNanos), retentionNanos), bytesMax);
    }
}
