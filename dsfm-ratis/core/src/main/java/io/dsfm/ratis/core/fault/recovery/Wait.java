package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.fault.dispute.Hold;
import org.jspecify.annotations.Nullable;

/**
 * Why a node does not serve. Programs act on the reason, and people read the text.
 *
 * @param text commands up to version 1.1 match parts of it, which {@code ReleasedTexts} lists
 */
public record Wait(WaitReason reason, String text) {

    /** Ends the text of a wait that may need a decision. */
    public static final String REMEDY = "; see 'dsfm dispute'";

    /**
     * Returns why a node releases no results and refuses requests, or null.
     *
     * @param isTied whether the node's own instances disagree without a majority
     * @param outputs the leader's verdict on outputs
     * @param states the node's verdict on states
     */
    public static @Nullable Wait ofResults(
            Decisions decisions, boolean needsReplay, boolean isTied, Hold outputs, Hold states) {
        if (decisions.isHalted()) {
            return new Wait(
                    WaitReason.HALTED,
                    "halted: instances disagree, and a released output or a state has no majority: sequence="
                            + decisions.haltedSequence() + REMEDY);
        }
        if (needsReplay) {
            return new Wait(
                    WaitReason.REPLAYING,
                    "waiting for a replay of the log, because the group has chosen other outputs, or has failed or skipped a call");
        }
        if (isTied) {
            return new Wait(WaitReason.TIED, "halted: instances disagree and none has a majority" + REMEDY);
        }
        // A lack of agreement must not hide a dispute about states, which no rebuild ends.
        boolean isAboutOutputs = outputs.refusesRequests() && (outputs.isDispute() || !states.refusesRequests());
        return isAboutOutputs ? of(outputs, REMEDY) : of(states, "");
    }

    /** Whether this wait, if there is one, is for instances that disagree without a majority. */
    public static boolean isHalt(@Nullable Wait wait) {
        return wait != null && (wait.reason == WaitReason.HALTED || wait.reason == WaitReason.TIED);
    }

    private static @Nullable Wait of(Hold hold, String remedy) {
        return switch (hold.kind()) {
            case NONE, COUNTING -> null;
            case UNDECIDED -> new Wait(WaitReason.UNDECIDED, hold.reason() + remedy);
            case NO_AGREEMENT -> new Wait(WaitReason.NO_AGREEMENT, hold.reason() + remedy);
            case HALTED -> new Wait(WaitReason.HALTED, hold.reason() + remedy);
        };
    }
}
