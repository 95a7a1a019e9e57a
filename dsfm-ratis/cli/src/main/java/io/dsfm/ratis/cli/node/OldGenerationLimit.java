package io.dsfm.ratis.cli.node;

/**
 * Decides when the old generation is worth collecting: when it has doubled since the last collection. The work of a
 * collection is proportional to the live data, so its cost per promoted byte is the same for every size of state.
 *
 * <p>Threading: one thread.
 */
final class OldGenerationLimit {

    /** Keeps collections rare while the state is small. */
    static final long MIN_GROWTH_BYTES = 48L << 20;

    /** The lowest usage since the last collection, which frees its garbage gradually. It estimates the live data. */
    private long liveBytes = Long.MAX_VALUE;

    /** Records the old generation's usage, and returns whether a collection is due. */
    boolean isExceededBy(long usedBytes) {
        liveBytes = Math.min(liveBytes, usedBytes);
        return usedBytes - liveBytes >= Math.max(liveBytes, MIN_GROWTH_BYTES);
    }

    /** A collection has found the garbage. */
    void onCollected() {
        liveBytes = Long.MAX_VALUE;
    }
}
