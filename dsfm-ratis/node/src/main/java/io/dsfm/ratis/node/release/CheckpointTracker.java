package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.Arbiter;
import io.dsfm.ratis.core.Input.Checkpoint;
import io.dsfm.statemachine.Digest64;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the result that the leader's next checkpoint names. Usually that is the last final one.
 *
 * <p>Three or more instances can outvote the one whose output was released. A checkpoint of that output would then
 * quarantine the majority too, on every node, and leave no instance to rebuild from. On such a node, a result therefore
 * qualifies only once all trusted instances agree with it.
 *
 * <p>Threading: the release duty cycle.
 */
final class CheckpointTracker {

    static final Checkpoint NONE = new Checkpoint(0, Digest64.EMPTY);

    private final Arbiter arbiter;
    private final boolean canOutvote;
    private Checkpoint current = NONE;
    /** A final result that the slower instances have yet to reach. */
    private @Nullable Checkpoint pending;

    private long pendingPosition;

    CheckpointTracker(Arbiter arbiter, int instances) {
        this.arbiter = arbiter;
        this.canOutvote = instances > 2;
    }

    /** Takes the last final result, and returns the checkpoint to write. */
    Checkpoint update(long position, long sequence, long chainDigest) {
        settle();
        if (pending == null && sequence != current.sequence()) {
            pending = new Checkpoint(sequence, chainDigest);
            pendingPosition = position;
            settle();
        }
        return current;
    }

    private void settle() {
        if (pending == null) {
            return;
        }
        if (canOutvote && (arbiter.isDisputed() || arbiter.comparedPosition() < pendingPosition)) {
            return;
        }
        boolean isOutvoted = canOutvote && arbiter.isContradicted(pendingPosition, pending.chainDigest());
        current = isOutvoted ? current : pending;
        pending = null;
    }
}
