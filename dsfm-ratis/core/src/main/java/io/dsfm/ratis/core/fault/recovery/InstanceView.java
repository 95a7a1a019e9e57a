package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;

/**
 * One instance in a {@link RecoveryView}.
 *
 * @param sequence its last output
 * @param hasFault whether a call has stopped it, or it hangs in one
 * @param faultSequence that call, if it is an input or a timer; otherwise 0
 */
public record InstanceView(
        int ordinal,
        InstanceLife.Status life,
        long sequence,
        boolean hasFault,
        long faultSequence,
        boolean lacksVersion) {

    public boolean isTrusted() {
        return life.state() == State.TRUSTED;
    }

    public boolean isStopped() {
        return life.state() == State.STOPPED;
    }

    /** Whether it has lost trust in a call that may still be running. */
    boolean isQuarantined() {
        return life.state() == State.QUARANTINED || life.state() == State.LAGGING;
    }

    RequiredState required() {
        return life.required();
    }

    /** Whether it is stopped, and a replay from this snapshot would meet its fault again. */
    boolean needsStateAfter(long snapshotIndex) {
        RequiredState.Kind kind = required().kind();
        boolean canRebuild = kind == RequiredState.Kind.ANY || kind == RequiredState.Kind.AFTER_FAULT;
        return isStopped() && canRebuild && !required().isMetBy(snapshotIndex);
    }

    /** Whether it has thrown or hangs in a call after this result. */
    boolean failsAfter(long result) {
        return faultSequence > result;
    }

    /** Whether it has computed this result and is not stuck, so that a replay can reach the state after it. */
    public boolean canReplayTo(long result) {
        return isTrusted() ? !hasFault && sequence >= result : isStopped() && failsAfter(result);
    }
}
