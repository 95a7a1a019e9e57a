package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance's way from trusted through quarantined to rebuilt, and what it needs for its next step.
 *
 * <pre>
 * from               event                                        to
 * TRUSTED            stalls, or is left behind                    LAGGING
 * TRUSTED, OFFERED   diverges, or its state cannot be kept        QUARANTINED
 * LAGGING            its call ends                                REBUILDING, with its own state
 * LAGGING            the group cannot wait for its call           QUARANTINED
 * QUARANTINED        its thread notices                           STOPPED
 * any                throws, loses its process, lacks a version   STOPPED
 * any                contradicts a checkpoint                     STOPPED
 * STOPPED            restores a state from after its fault        REBUILDING
 * REBUILDING         catches up, or is needed for results         OFFERED
 * OFFERED            its outputs match the results                TRUSTED
 * any                the whole node restores a state              RESTORING
 * RESTORING          that ends                                    TRUSTED, or STOPPED if it failed or was late
 * </pre>
 *
 * <p>Only this class says whether an instance is trusted. The arbiter reports its findings here, and learns of the instance's own
 * events in the order of its outcomes. Which outcomes it {@linkplain io.dsfm.ratis.core.race.Arbiter#isCounted counts} follows from that.
 *
 * <p>Threading: any thread. Each event is atomic, and what an ordinary entry calls takes no lock.
 */
public final class InstanceLife {
    public enum State {
        /** Its outcomes and progress count. */
        TRUSTED,
        /** The others no longer wait for it, but nothing says that its state is wrong. */
        LAGGING,
        /** It is no longer trusted, and its thread has yet to stop. */
        QUARANTINED,
        /** It executes nothing, because its state may be wrong. */
        STOPPED,
        /** It is executing committed entries, and discards their outcomes. */
        REBUILDING,
        /** It queues outcomes again, but the arbiter has not yet accepted it. */
        OFFERED,
        /** It is restoring a state together with the node's other instances. */
        RESTORING
    }

    /** What the node must do for a stopped instance. */
    public enum Need {
        /** It is not stopped. */
        NOTHING,
        /** It contradicts a checkpoint, and the arbiter has yet to see why. */
        VERDICT,
        /** The group's version of the application must be installed. */
        VERSION,
        /** A replay would meet its fault again, so it needs another instance's state from after that. */
        LATER_STATE,
        /** The node's newest state will do. */
        RESTORE,
        /** Like {@link #RESTORE}, but the variant has failed outside an input, and may keep doing so. */
        RETRY
    }

    /** A value of {@code unsoundThrough}: the instance's outputs were not wrong, so any snapshot will do. */
    public static final long SOUND = -1;

    /** A value of {@code unsoundThrough}: see {@link Need#VERSION}. */
    public static final long WITHOUT_VERSION = Long.MAX_VALUE;

    /** A value of {@code unsoundThrough}: see {@link Need#VERDICT}. */
    public static final long DISSENTING = Long.MAX_VALUE - 1;

    private static final long NOT_ASKED = -2;

    private volatile State state = State.TRUSTED;

    /** While stopped, the instance needs a healthy instance's snapshot at or above this index. */
    private volatile long unsoundThrough;

    private volatile long rebuilds;

    /** The value of {@code unsoundThrough} for which a snapshot was found, or {@link #NOT_ASKED}. */
    private long rebuildAskedFor = NOT_ASKED;

    /** Whether the quarantine is for a reason other than wrong outputs. */
    private boolean isSound;

    /** Why the arbiter has distrusted the current state, or null. */
    private @Nullable QuarantineReason reason;

    /** The failures outside an input since the instance last restored a state. */
    private int failures;

    public State state() {
        return state;
    }

    public boolean isTrusted() {
        return state == State.TRUSTED;
    }

    /** Whether it has lost trust in a call that may still be running. */
    public boolean isQuarantined() {
        State now = state;
        return now == State.QUARANTINED || now == State.LAGGING;
    }

    /** Whether it executes entries whose outcomes the arbiter does not see. */
    public boolean isCatchingUp() {
        State now = state;
        return now == State.REBUILDING || now == State.LAGGING;
    }

    /** Whether it continues from its current state, even if it has fallen behind. */
    public boolean keepsState() {
        State now = state;
        return now != State.QUARANTINED && now != State.STOPPED && now != State.RESTORING;
    }

    /** Whether the instance has shown no fault of its own, so that it may vote again without another's state. */
    public synchronized boolean mayBeRight() {
        return switch (state) {
            case QUARANTINED -> isSound;
            case STOPPED -> unsoundThrough == SOUND && failures == 0;
            default -> true;
        };
    }

    /**
     * Returns its vote on a state while it is not trusted.
     *
     * @param isNeeded whether its node cannot spare it. Any other instance may never return, for example from a call that hangs.
     * @param dissents whether it contradicts a result that the group has yet to uphold
     * @param hasNodeLost whether its node's results contradict the log. It then waits with the others for a state that may need this vote.
     */
    public synchronized StateVote untrustedVote(boolean isNeeded, boolean dissents, boolean hasNodeLost) {
        boolean isAwaited = isNeeded && !hasNodeLost && mayBeRight();
        return isAwaited || state == State.RESTORING || dissents ? StateVote.MISSING : StateVote.NO_SAY;
    }

    /** Whether a vote needs a node's lagging instances. The faulty variant may be the one that is ahead, for example because it skips work. */
    public static boolean areMostBehind(List<InstanceLife> ofNode) {
        long trusted = ofNode.stream().filter(InstanceLife::isTrusted).count();
        long behind = ofNode.stream()
                .filter(each -> !each.isTrusted() && each.mayBeRight())
                .count();
        return behind > trusted;
    }

    /** {@code snapshotIndex} is that of the node's newest usable state: -1 for the initial one, and less if there is none. */
    public synchronized Need need(long snapshotIndex) {
        if (state != State.STOPPED) {
            return Need.NOTHING;
        }
        if (unsoundThrough == DISSENTING) {
            return Need.VERDICT;
        }
        if (unsoundThrough == WITHOUT_VERSION) {
            return Need.VERSION;
        }
        if (snapshotIndex < unsoundThrough) {
            return Need.LATER_STATE;
        }
        return failures > 0 ? Need.RETRY : Need.RESTORE;
    }

    public long unsoundThrough() {
        return unsoundThrough;
    }

    /** Returns how often its state has been replaced. It grows before the instance can be trusted again. */
    public long rebuilds() {
        return rebuilds;
    }

    public synchronized int failures() {
        return failures;
    }

    /** Whether the arbiter has distrusted the current state for this reason. */
    public synchronized boolean isDistrustedFor(QuarantineReason cause) {
        return reason == cause;
    }

    /** Whether the instance has stopped because its outputs or its state differ from those of others. */
    public synchronized boolean hasDisagreed() {
        return state == State.STOPPED && reason == QuarantineReason.DISAGREED;
    }

    public synchronized boolean isDissenting() {
        return state == State.STOPPED && unsoundThrough == DISSENTING;
    }

    public synchronized boolean isFoundWrong() {
        return state == State.QUARANTINED && !isSound;
    }

    /** Whether its thread must be abandoned in the current call. */
    public synchronized boolean isCallGivenUp() {
        return state == State.QUARANTINED && reason == QuarantineReason.ABANDONED;
    }

    /**
     * The arbiter no longer counts the instance.
     *
     * @return whether this has made it {@link State#QUARANTINED}
     */
    public synchronized boolean onDistrusted(QuarantineReason cause) {
        reason = cause;
        isSound = cause == QuarantineReason.SKIPPED;
        if (state != State.TRUSTED && state != State.OFFERED) {
            return false;
        }
        boolean isOnlySlow = cause == QuarantineReason.STALLED || cause == QuarantineReason.LEFT_BEHIND;
        state = isOnlySlow ? State.LAGGING : State.QUARANTINED;
        return state == State.QUARANTINED;
    }

    /** A lagging instance has finished its entry. It keeps its state if that entry is in the committed log. */
    public synchronized void onLagEnded(boolean isInLog) {
        if (state == State.LAGGING) {
            unsoundThrough = SOUND;
            state = isInLog ? State.REBUILDING : State.STOPPED;
        }
    }

    /** The instance is between two entries. Stops a quarantined one, whose state is suspect through {@code lastIndex}. */
    public State betweenEntries(long lastIndex) {
        if (state == State.QUARANTINED) {
            stopIfQuarantined(lastIndex);
        }
        return state;
    }

    private synchronized void stopIfQuarantined(long lastIndex) {
        if (state == State.QUARANTINED) {
            stop(isSound ? SOUND : lastIndex);
        }
    }

    /** Stops the instance after its own failure, and returns whether the arbiter must be told. */
    public synchronized boolean stop(long unsoundThroughIndex) {
        boolean wasCounted = state != State.REBUILDING;
        unsoundThrough = unsoundThroughIndex;
        state = State.STOPPED;
        return wasCounted;
    }

    /** The variant has failed outside an input, for example in a restore or a rollback. */
    public synchronized void onFailed() {
        failures++;
    }

    /** Sets the snapshot that a stopped instance needs after it has contradicted a checkpoint. */
    public synchronized void onContradicted(long unsoundThroughIndex) {
        reason = unsoundThroughIndex == SOUND ? null : QuarantineReason.DISAGREED;
        unsoundThrough = unsoundThroughIndex;
    }

    /** The node now has the state after the last released result, so the instance need not get past its fault itself. */
    public synchronized void onReleasedState() {
        if (state == State.LAGGING || state == State.QUARANTINED) {
            isSound = true;
            reason = QuarantineReason.ABANDONED;
            state = State.QUARANTINED;
        } else if (need(SOUND) == Need.LATER_STATE) {
            unsoundThrough = SOUND;
        }
    }

    /** Records that a suitable snapshot exists for this value of {@code unsoundThrough}. */
    public synchronized void allowRebuild(long neededIndex) {
        rebuildAskedFor = neededIndex;
    }

    /** Whether a snapshot was found for the stopped instance. */
    public synchronized boolean canRebuild() {
        return rebuildAskedFor == unsoundThrough;
    }

    /** Consumes the permission to rebuild. If the attempt fails, a snapshot must be found again. */
    public synchronized void onRebuildTried() {
        rebuildAskedFor = NOT_ASKED;
    }

    public synchronized void onRebuilding() {
        onStateReplaced();
        failures = 0;
        state = State.REBUILDING;
    }

    private synchronized void onStateReplaced() {
        rebuildAskedFor = NOT_ASKED;
        reason = null;
        rebuilds++;
    }

    /** Records that the instance has caught up and queues outcomes again. */
    public synchronized void offer() {
        state = State.OFFERED;
    }

    /** Accepts the offered state. */
    public synchronized void readmit() {
        if (state == State.OFFERED) {
            state = State.TRUSTED;
        }
    }

    /** Rejects the offered state. */
    public synchronized void retry(boolean isStillSound) {
        if (state == State.OFFERED) {
            isSound = isStillSound;
            state = State.QUARANTINED;
        }
    }

    /** Withholds trust until {@link #onRestored} or {@link #onUnrestored}. The instance must be paused. */
    public synchronized void onRestoring() {
        state = State.RESTORING;
    }

    /** Like {@link #onRestoring}, for an instance whose earlier state must not be trusted. */
    public synchronized void onReloading() {
        onStateReplaced();
        onRestoring();
    }

    public synchronized void onRestored() {
        reason = null;
        failures = 0;
        state = State.TRUSTED;
    }

    /** Stops the instance for a rebuild because it was not restored with the others. */
    public synchronized void onUnrestored() {
        rebuildAskedFor = NOT_ASKED;
        stop(SOUND);
    }
}
