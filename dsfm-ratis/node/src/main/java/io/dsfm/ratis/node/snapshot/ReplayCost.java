package io.dsfm.ratis.node.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a replay after a restart would cost clearly more than a local snapshot.
 *
 * <p>The replay is estimated from samples of an instance's progress, so that executing an entry costs nothing extra. The
 * snapshot is estimated from its size, and from how long the last ones took.
 *
 * <p>Threading: any thread. No I/O and no clock.
 */
final class ReplayCost {

    // The order of magnitude of a node's own work, in a JVM that has just started.
    private static final long ENTRY_NANOS = 300_000;
    private static final long INPUT_NANOS = 10_000;
    /** For writing a byte of state, or for restoring it. */
    private static final long BYTE_NANOS = 5;

    /** A shorter replay is a small part of a node's start. */
    private static final long REPLAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    /** The samples also count waits for a CPU, so this much execution time is ignored. */
    private static final long BUSY_NANOS_IGNORED = TimeUnit.SECONDS.toNanos(2);
    /** An input that took longer has probably stalled, which a replay would not repeat. */
    private static final long BUSY_NANOS_PER_INPUT_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** A replay must take this many times as long as writing the snapshot. */
    private static final long GAIN_MIN = 4;
    /** Writing takes at most 1% of the time. */
    private static final long INTERVAL_PER_WRITE = 100;
    /** An instance pauses for at most 0.2% of the time. */
    private static final long INTERVAL_PER_PAUSE = 500;
    /** Bounds the work that is not measured, such as the comparison with other nodes. */
    private static final long INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    private static final long BACKOFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
    /** A node that has just started needs its CPU to catch up. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Measured write = new Measured();
    private final Measured pause = new Measured();
    private long backoffNanos = INTERVAL_NANOS_MIN;
    private long attemptedNanos;
    private long sampledNanos;
    private long snapshotIndex;
    private long snapshotSequence;
    private long index;
    private long sequence;
    private long busyNanos;
    /** The execution time since the sequence last advanced. */
    private long unfinishedNanos;

    /** The shorter of the last two durations, because one may include class loading or a GC pause. */
    private static final class Measured {
        /** A duration this long counts even the first time. */
        private static final long CERTAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

        long nanos;
        private long lastNanos;

        void add(long tookNanos) {
            nanos = tookNanos >= CERTAIN_NANOS ? tookNanos : Math.min(lastNanos, tookNanos);
            lastNanos = tookNanos;
        }
    }

    ReplayCost(long nowNanos) {
        this.attemptedNanos = nowNanos + START_NANOS - INTERVAL_NANOS_MIN;
        this.sampledNanos = nowNanos;
    }

    /** Sets the last entry of the snapshot from which the node would restart. */
    synchronized void startFrom(long lastIndex) {
        if (lastIndex > snapshotIndex) {
            snapshotSequence = sequence;
            busyNanos = 0;
        }
        snapshotIndex = lastIndex;
    }

    /** {@code isBusy} says whether the instance has entries left to execute. */
    synchronized void sample(long nowNanos, long executedIndex, long executedSequence, boolean isBusy) {
        unfinishedNanos += isBusy ? nowNanos - sampledNanos : 0;
        if (executedSequence > sequence) {
            busyNanos += Math.min(unfinishedNanos, (executedSequence - sequence) * BUSY_NANOS_PER_INPUT_MAX);
            unfinishedNanos = 0;
        }
        sampledNanos = nowNanos;
        index = executedIndex;
        sequence = executedSequence;
    }

    /** An attempt has ended, with or without a snapshot. A duration is 0 if it did not get that far. */
    synchronized void onAttempt(long nowNanos, long pauseNanos, long writeNanos) {
        attemptedNanos = nowNanos;
        if (pauseNanos > 0) {
            pause.add(pauseNanos);
        }
        if (writeNanos > 0) {
            write.add(writeNanos);
        }
    }

    synchronized void onTaken() {
        backoffNanos = INTERVAL_NANOS_MIN;
    }

    /** Attempts become rarer while they fail, or find the state unsuitable. */
    synchronized void onNotTaken() {
        backoffNanos = Math.min(BACKOFF_NANOS_MAX, 2 * backoffNanos);
    }

    /** The sessions and timers were copied in vain, and they rarely shrink. */
    synchronized void onTooLarge() {
        backoffNanos = BACKOFF_NANOS_MAX;
    }

    /** Whether a snapshot of this size is worth its cost, as of the last sample. */
    synchronized boolean justifies(long sizeBytes) {
        long writeNanos = Math.max(write.nanos, sizeBytes * BYTE_NANOS);
        long intervalNanos = Math.max(INTERVAL_PER_WRITE * writeNanos, INTERVAL_PER_PAUSE * pause.nanos);
        long replayNanos = (index - snapshotIndex) * ENTRY_NANOS
                + (sequence - snapshotSequence) * INPUT_NANOS
                + Math.max(0, busyNanos - BUSY_NANOS_IGNORED);
        return index > snapshotIndex
                && replayNanos >= Math.max(REPLAY_NANOS_MIN, GAIN_MIN * (writeNanos + pause.nanos))
                && sampledNanos - attemptedNanos >= Math.max(backoffNanos, intervalNanos);
    }
}
