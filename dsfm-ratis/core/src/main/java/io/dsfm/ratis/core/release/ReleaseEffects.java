package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;

/** Receives a {@link ReleaseGate}'s decisions. Called synchronously from the gate's methods, in order. */
public interface ReleaseEffects {

    /**
     * Releases results. Each position is released once and in order, unless it is revoked and then reused.
     *
     * @param isProvisional whether the results can still be revoked; {@link #confirm}, {@link #revoke} or
     *     {@link #abandon} then follows
     */
    void release(OutcomeRun run, boolean isProvisional);

    /** Confirms provisional results whose entry has committed. Called in position order. */
    void confirm(OutcomeRun run);

    /**
     * Revokes a released result whose entry was truncated. Called in reverse position order.
     *
     * @param wasProvisional false if the result was released as {@code covered}. A majority then crashed
     *     simultaneously, the one failure that this level does not survive, and operators must be alerted
     */
    void revoke(Outcome outcome, boolean wasProvisional);

    /**
     * Gives up on a provisional result: this node installed a snapshot and cannot tell whether the entry committed. The
     * client finds out by retrying the request.
     */
    void abandon(Outcome outcome);

    /**
     * Reports that released outcomes have committed and are final. Called once per outcome, in position order, after all
     * other calls for that outcome. Outcomes skipped by restoring a snapshot are not reported.
     */
    void committed(OutcomeRun run);
}
