package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An instance's {@link InstanceState}, and the snapshots from which it may be rebuilt.
 *
 * <p>Threading: the release thread calls {@link #tryDistrust}, {@link #retry} and {@link #readmit}. {@link #onRestored}
 * and {@link #onUnrestored} are called while the instance is paused. Any thread may call {@link #allowRebuild} and the
 * getters. The instance's thread calls the rest.
 */
public final class Quarantine {

    /** A value of {@code unsoundThrough}: the instance's outputs were not wrong, so any snapshot will do. */
    public static final long SOUND = -1;
    /** A value of {@code unsoundThrough}: the instance lacks a version, so no snapshot helps. */
    static final long WITHOUT_VERSION = Long.MAX_VALUE;

    /** A value of {@code unsoundThrough}: the instance contradicts a checkpoint, and the release thread has yet to see why. */
    public static final long DISSENTING = Long.MAX_VALUE - 1;

    private static final long NOT_ASKED = -2;

    private final AtomicReference<InstanceState> state = new AtomicReference<>(InstanceState.TRUSTED);
    /** The value of {@code unsoundThrough} for which a snapshot was found, or {@link #NOT_ASKED}. */
    private volatile long rebuildAskedFor = NOT_ASKED;
    /** While stopped, the instance needs a healthy instance's snapshot at or above this index. */
    private volatile long unsoundThrough;
    /** Whether the quarantine is for a reason other than wrong outputs. */
    private volatile boolean isSound;

    /** The value of {@code rebuilds} when the instance last disagreed with others. */
    private volatile long disagreedAt = -1;

    private final AtomicLong rebuilds = new AtomicLong();

    InstanceState state() {
        return state.get();
    }

    boolean isTrusted() {
        return state.get() == InstanceState.TRUSTED;
    }

    boolean isRebuilding() {
        return state.get() == InstanceState.REBUILDING;
    }

    public long unsoundThrough() {
        return unsoundThrough;
    }

    /** Quarantines the instance, and returns whether it was trusted or offered before. */
    boolean tryDistrust(QuarantineReason reason) {
        if (reason == QuarantineReason.DISAGREED) {
            disagreedAt = rebuilds.get();
        }
        isSound = reason == QuarantineReason.LEFT_BEHIND || reason == QuarantineReason.SKIPPED;
        InstanceState before = state.getAndUpdate(
                now -> now == InstanceState.TRUSTED || now == InstanceState.OFFERED ? InstanceState.QUARANTINED : now);
        return before == InstanceState.TRUSTED || before == InstanceState.OFFERED;
    }

    /** Rejects the offered state. */
    void retry(boolean isStillSound) {
        isSound = isStillSound;
        state.compareAndSet(InstanceState.OFFERED, InstanceState.QUARANTINED);
    }

    /** Sets the snapshot that a stopped instance needs after it has contradicted a checkpoint. Called by the release thread. */
    public void onContradicted(long unsoundThroughIndex) {
        disagreedAt = unsoundThroughIndex == SOUND ? -1 : rebuilds.get();
        unsoundThrough = unsoundThroughIndex;
    }

    /** Whether the instance has stopped because its outputs or its state differ from those of others. */
    public boolean hasDisagreed() {
        return state.get() == InstanceState.STOPPED && disagreedAt == rebuilds.get();
    }

    public boolean isDissenting() {
        return state.get() == InstanceState.STOPPED && unsoundThrough == DISSENTING;
    }

    /** Accepts the offered state. */
    public void readmit() {
        state.compareAndSet(InstanceState.OFFERED, InstanceState.TRUSTED);
    }

    /** Withholds trust until {@link #onRestored} or {@link #onUnrestored}. The instance must be paused. */
    public void onRestoring() {
        state.set(InstanceState.RESTORING);
    }

    /** Like {@link #onRestoring}, for an instance whose earlier state must not be trusted. */
    public void onReloading() {
        rebuildAskedFor = NOT_ASKED;
        rebuilds.incrementAndGet();
        onRestoring();
    }

    public void onRestored() {
        state.set(InstanceState.TRUSTED);
    }

    /** Stops the instance for a rebuild because it was not restored with the others. */
    public void onUnrestored() {
        rebuildAskedFor = NOT_ASKED;
        unsoundThrough = SOUND;
        state.set(InstanceState.STOPPED);
    }

    /** Records that a suitable snapshot exists for this value of {@code unsoundThrough}. */
    void allowRebuild(long neededIndex) {
        rebuildAskedFor = neededIndex;
    }

    /**
     * Whether the instance is stopped. Stops a newly quarantined one, whose state is suspect through {@code lastIndex}.
     */
    boolean isStopped(long lastIndex) {
        if (state.get() == InstanceState.QUARANTINED) {
            unsoundThrough = isSound ? SOUND : lastIndex;
            state.set(InstanceState.STOPPED);
        }
        return state.get() == InstanceState.STOPPED;
    }

    boolean isFoundWrong() {
        return state.get() == InstanceState.QUARANTINED && !isSound;
    }

    /** Stops the instance after its own failure, and returns whether the release thread must be notified. */
    boolean stop(long unsoundThroughIndex) {
        unsoundThrough = unsoundThroughIndex;
        return state.getAndSet(InstanceState.STOPPED) != InstanceState.REBUILDING;
    }

    /** Whether a snapshot was found for the stopped instance. */
    boolean canRebuild() {
        return rebuildAskedFor == unsoundThrough;
    }

    /** Consumes the permission to rebuild. If the attempt fails, a snapshot must be found again. */
    void onRebuildTried() {
        rebuildAskedFor = NOT_ASKED;
    }

    /** Returns the number of rebuilds, which is incremented before the instance can be trusted again. */
    long rebuilds() {
        return rebuilds.get();
    }

    void onRebuilding() {
        rebuilds.incrementAndGet();
        state.set(InstanceState.REBUILDING);
    }

    /** Records that the instance has caught up and queues outcomes again. */
    void offer() {
        state.set(InstanceState.OFFERED);
    }
}
