package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance's way from trusted through quarantined to rebuilt. The {@link RecoveryPlanner} decides when it is rebuilt.
 *
 * <pre>
 * from               event                                        to
 * TRUSTED, OFFERED   stalls, or is left behind                    LAGGING
 * TRUSTED, OFFERED   diverges, or its state cannot be kept        QUARANTINED
 * LAGGING            its call ends                                REBUILDING, with its own state
 * LAGGING            the group cannot wait for its call           QUARANTINED
 * LAGGING            its entry is not committed                   STOPPED
 * QUARANTINED        its thread notices                           STOPPED
 * any                throws, loses its process, lacks a version   STOPPED
 * any                contradicts a checkpoint                     STOPPED
 * STOPPED            restores the state that it requires          REBUILDING
 * REBUILDING         catches up, or is needed for results         OFFERED
 * OFFERED            its outputs match the results                TRUSTED
 * OFFERED            the arbiter rejects it                       QUARANTINED
 * any                the whole node starts to restore a state     RESTORING
 * any, restored      the node continues from that state           TRUSTED
 * any                the node continues without it                STOPPED
 * </pre>
 *
 * <p>An event in any other state has lost a race with another thread, and leaves the state unchanged. The manual calls an instance
 * quarantined in QUARANTINED and STOPPED alike.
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

    /**
     * The instance at one moment.
     *
     * @param required applies only while it is stopped
     * @param failures see {@link #onFailed}
     */
    public record Status(State state, RequiredState required, int failures, boolean hasDisagreed) {}

    /** Stands for an index when no entry was being executed. */
    public static final long NO_ENTRY = -1;

    private volatile State state = State.TRUSTED;

    private RequiredState required = RequiredState.ANY;

    private volatile long rebuilds;

    /** The requirement for which a state was found, or null. */
    private @Nullable RequiredState allowed;

    /** Whether the quarantine is for a reason other than wrong outputs. */
    private boolean hadRightOutputs;

    /** Whether it has read the state from which the node is about to continue. */
    private boolean isRestored;

    /** The entry that was being executed when the host process was last lost. */
    private long lostAtIndex = NO_ENTRY;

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
            case QUARANTINED -> hadRightOutputs;
            case STOPPED -> required.equals(RequiredState.ANY) && failures == 0;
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

    public synchronized Status status() {
        return new Status(state, required, failures, hasDisagreed());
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
        return state == State.STOPPED && required.equals(RequiredState.UNDECIDED);
    }

    public synchronized boolean isFoundWrong() {
        return state == State.QUARANTINED && !hadRightOutputs;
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
        hadRightOutputs = cause == QuarantineReason.SKIPPED;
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
            required = RequiredState.ANY;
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
            stop(hadRightOutputs ? RequiredState.ANY : RequiredState.including(lastIndex));
        }
    }

    /** Stops the instance after its own failure, and returns whether the arbiter must be told. */
    public synchronized boolean stop(RequiredState next) {
        boolean wasCounted = state != State.REBUILDING;
        required = next;
        state = State.STOPPED;
        return wasCounted;
    }

    /**
     * The host process is lost, and this returns whether the entry that it was executing is to blame. An entry is if the process was lost
     * in it before, or has stalled in it.
     */
    public synchronized boolean onProcessLost(long atIndex) {
        boolean isEntryToBlame = atIndex != NO_ENTRY && (atIndex == lostAtIndex || reason == QuarantineReason.STALLED);
        lostAtIndex = atIndex;
        return isEntryToBlame;
    }

    /** The variant has failed outside an input, for example in a restore or a rollback. */
    public synchronized void onFailed() {
        failures++;
    }

    /** Sets the snapshot that a stopped instance needs after it has contradicted a checkpoint. */
    public synchronized void onContradicted(RequiredState next) {
        if (state == State.STOPPED) {
            reason = next.equals(RequiredState.ANY) ? null : QuarantineReason.DISAGREED;
            required = next;
        }
    }

    /** The node now has the state after the last released result, so the instance need not get past its fault itself. */
    public synchronized void onReleasedState() {
        if (state == State.LAGGING || state == State.QUARANTINED) {
            hadRightOutputs = true;
            reason = QuarantineReason.ABANDONED;
            state = State.QUARANTINED;
        } else if (state == State.STOPPED && required.kind() == RequiredState.Kind.AFTER_FAULT) {
            required = RequiredState.ANY;
        }
    }

    /** Records that a suitable snapshot exists for this requirement. */
    public synchronized void allowRebuild(RequiredState met) {
        allowed = met;
    }

    /** Whether a snapshot was found for the stopped instance. */
    public synchronized boolean canRebuild() {
        return required.equals(allowed);
    }

    /** Consumes the permission to rebuild. If the attempt fails, a snapshot must be found again. */
    public synchronized void onRebuildTried() {
        allowed = null;
    }

    public synchronized void onRebuilding() {
        onStateReplaced();
        failures = 0;
        if (state == State.STOPPED) {
            state = State.REBUILDING;
        }
    }

    private synchronized void onStateReplaced() {
        allowed = null;
        reason = null;
        rebuilds++;
    }

    /** The instance has caught up. Returns whether it may queue outcomes again. */
    public synchronized boolean tryOffer() {
        if (state != State.REBUILDING) {
            return false;
        }
        state = State.OFFERED;
        return true;
    }

    /** Accepts the offered state. */
    public synchronized void readmit() {
        if (state == State.OFFERED) {
            state = State.TRUSTED;
        }
    }

    /** Rejects the offered state. */
    public synchronized void retry(boolean isStillRight) {
        if (state == State.OFFERED) {
            hadRightOutputs = isStillRight;
            state = State.QUARANTINED;
        }
    }

    /** Withholds trust until {@link #onRestored} or {@link #onUnrestored}. The instance must be paused. */
    public synchronized void onRestoring() {
        isRestored = false;
        state = State.RESTORING;
    }

    /** Like {@link #onRestoring}, for an instance whose earlier state must not be trusted. */
    public synchronized void onReloading() {
        onStateReplaced();
        onRestoring();
    }

    /** The paused instance has read the node's state. Its own trust does not change until {@link #onRestored}. */
    public synchronized void onStateRead() {
        isRestored = true;
    }

    public synchronized void onRestored() {
        if (!isRestored) {
            throw new IllegalStateException("an instance cannot be trusted without the node's state: state=" + state);
        }
        isRestored = false;
        reason = null;
        failures = 0;
        state = State.TRUSTED;
    }

    /** Stops the instance for a rebuild because it was not restored with the others. */
    public synchronized void onUnrestored() {
        isRestored = false;
        allowed = null;
        stop(RequiredState.ANY);
    }
}
