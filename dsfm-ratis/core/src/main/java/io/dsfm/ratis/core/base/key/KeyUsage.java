package io.dsfm.ratis.core.base.key;

import io.dsfm.ratis.core.base.log.KeyLimits;

/**
 * The size of a replica's table of idempotency keys.
 *
 * @param isUsed whether the log has ever contained a key or limits for keys
 * @param protectedBytes the size of the keys that are within their minimum retention and so cannot be evicted
 * @param oldestAgeNanos the age of the oldest key in log time; 0 for none
 */
public record KeyUsage(
        boolean isUsed, KeyLimits limits, long keys, long bytes, long protectedBytes, long oldestAgeNanos) {

    /** The usage of a group that has never seen a key. */
    public static final KeyUsage NONE = new KeyUsage(false, KeyLimits.INITIAL, 0, 0, 0, 0);

    /** Whether these limits are in effect, and the protected keys use less than half of them. */
    public boolean hasRoomUnder(KeyLimits candidate) {
        return isUsed && limits.equals(candidate) && protectedBytes < limits.bytesMax() / 2;
    }
}
