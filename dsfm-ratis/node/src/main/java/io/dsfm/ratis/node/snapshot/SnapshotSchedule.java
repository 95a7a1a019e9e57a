package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.NodeConfig;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Decides from the growth of the log when a snapshot is due.
 *
 * <p>A portable snapshot rewrites the whole state, so its interval grows with that state. While incremental snapshots keep
 * restarts short, it is needed only to compact the log, and waits until the log is as large as the last one. Its cost per
 * byte of input is then constant. The number of entries stays bounded, because Ratis has an object for each.
 *
 * <p>Threading: Ratis's apply thread counts; any thread resets. No I/O and no clock.
 */
final class SnapshotSchedule {

    /** With many idempotency keys, the interval grows until snapshots rewrite only this many keys for each entry. */
    private static final long KEYS_REWRITTEN_PER_ENTRY = 4;
    /** The interval grows to at most this many times the configured number of entries. */
    private static final long INTERVAL_FACTOR_MAX = 8;
    /** The number of local snapshots in the configured interval. More would make the engine flush tiny files. */
    private static final long LOCAL_PER_INTERVAL = 8;

    /** The log between early snapshots, so that keep-alives alone cause none. */
    private static final long EARLY_BYTES_MIN = 1 << 20;

    private final NodeConfig.Snapshots policy;
    private final Growth sincePortable = new Growth();
    private final Growth sinceLocal = new Growth();

    private static final class Growth {
        final AtomicLong entries = new AtomicLong();
        final AtomicLong bytes = new AtomicLong();

        void add(int sizeBytes) {
            entries.incrementAndGet();
            bytes.addAndGet(sizeBytes);
        }

        void reset() {
            entries.set(0);
            bytes.set(0);
        }
    }

    SnapshotSchedule(NodeConfig.Snapshots policy) {
        this.policy = policy;
    }

    void onCommitted(int sizeBytes) {
        sincePortable.add(sizeBytes);
        sinceLocal.add(sizeBytes);
    }

    /**
     * Whether a portable snapshot is due.
     *
     * @param lastBytes the size of the last one
     * @param keys counts the idempotency keys
     */
    boolean isPortableDue(long lastBytes, LongSupplier keys, boolean hasLocal) {
        long entries = sincePortable.entries.get();
        long bytes = sincePortable.bytes.get();
        if (entries >= INTERVAL_FACTOR_MAX * policy.everyEntries()) {
            return true;
        }
        if (hasLocal && bytes < lastBytes) {
            return false;
        }
        boolean isDueByEntries =
                entries >= policy.everyEntries() && entries >= keys.getAsLong() / KEYS_REWRITTEN_PER_ENTRY;
        return isDueByEntries || bytes >= everyBytes(policy.everyBytes(), lastBytes);
    }

    /** The log bytes between snapshots. The interval grows with the last snapshot's size, up to a limit. */
    private static long everyBytes(long configured, long lastSizeBytes) {
        return Math.max(configured, Math.min(4 * lastSizeBytes, 16 * configured));
    }

    /** Whether an incremental snapshot is due. The last one wrote {@code lastBytes} besides the files that it shares. */
    boolean isLocalDue(long lastBytes) {
        long entries = sinceLocal.entries.get();
        long bytes = sinceLocal.bytes.get();
        boolean hasGrown = entries >= policy.everyEntries() / LOCAL_PER_INTERVAL
                || bytes >= policy.everyBytes() / LOCAL_PER_INTERVAL;
        return hasGrown && (bytes >= lastBytes || entries >= policy.everyEntries());
    }

    /** Whether a portable snapshot may come before it is due. */
    boolean mayBeEarly() {
        return sincePortable.bytes.get() >= EARLY_BYTES_MIN;
    }

    long entriesSincePortable() {
        return sincePortable.entries.get();
    }

    /** Starts both intervals again, because an incremental snapshot goes with every portable one. */
    void onPortable() {
        sincePortable.reset();
        sinceLocal.reset();
    }

    void onLocal() {
        sinceLocal.reset();
    }
}
