package io.dsfm.ratis.api.forward;

/**
 * Divides the port's limits between the shards, so that the calls waiting for a dead shard leave room for the others. A
 * shard gets another call only while it holds less than what is free. One shard thus takes at most half, and two at most a
 * third each.
 *
 * <p>Threading: thread-safe.
 *
 * <p>Source: Choudhury and Hahne's dynamic queue length thresholds.
 */
final class Shares {

    private static final double LIGHT_FACTOR = 1.125;

    private final int[] calls;
    private final long[] bytes;
    private int freeCalls;
    private long freeBytes;

    Shares(int shards, int callsMax, long bytesMax) {
        calls = new int[shards];
        bytes = new long[shards];
        freeCalls = callsMax;
        freeBytes = bytesMax;
    }

    /** A light call may exceed the share a little, so that a bulk caller cannot lock it out. */
    synchronized boolean tryTake(int shard, int sizeBytes, boolean isLight) {
        double factor = isLight ? LIGHT_FACTOR : 1;
        boolean hasItsShare = calls[shard] >= factor * freeCalls || bytes[shard] >= factor * freeBytes;
        if (hasItsShare && calls.length > 1) {
            return false;
        }
        add(shard, 1, sizeBytes);
        return true;
    }

    synchronized void giveBack(int shard, int sizeBytes) {
        add(shard, -1, -sizeBytes);
    }

    private void add(int shard, int count, int sizeBytes) {
        calls[shard] += count;
        bytes[shard] += sizeBytes;
        freeCalls -= count;
        freeBytes -= sizeBytes;
    }
}
