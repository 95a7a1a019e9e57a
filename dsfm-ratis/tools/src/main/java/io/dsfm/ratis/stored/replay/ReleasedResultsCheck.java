package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import java.io.IOException;

/**
 * Ends a replay with a {@link MismatchException} as soon as a checkpoint contradicts it, and tracks the
 * {@link LimitFailures} that no checkpoint has confirmed yet.
 *
 * <p>Threading: the replay's thread.
 */
final class ReleasedResultsCheck implements EntryListener {

    private final Replica replica;
    private final LimitFailures limits = new LimitFailures();

    ReleasedResultsCheck(Replica replica) {
        this.replica = replica;
    }

    @Override
    public void onOutcome(Outcome outcome) {
        limits.onOutcome(outcome, replica);
    }

    @Override
    public void afterEntry(InputBatch entry) {
        limits.onChecked(replica.matchedSequence());
    }

    @Override
    public void onMismatch(CheckpointMismatch mismatch) {
        if (mismatch.isOfState()) {
            throw new MismatchException(
                    mismatch.sequence(),
                    "its state there differs from the digest that the group agreed on; use a variant whose state was agreed or chosen",
                    true);
        }
        throw new MismatchException(
                mismatch.sequence(), limits.suspect(mismatch.sequence()).orElse(null));
    }

    /** Checks the results after the last executed checkpoint. The replica may execute later inputs for that. */
    void confirm(ReplayEngine engine) throws IOException {
        if (replica.matchedSequence() >= replica.sequence()) {
            return;
        }
        CoveringCheckpoint covering = engine.covering(replica.sequence());
        try {
            CheckpointMismatch mismatch = covering.compare(replica, this::onOutcome);
            if (mismatch != null) {
                onMismatch(mismatch);
            }
        } catch (ExecutionException e) {
            throw new MismatchException(covering.sequence(), e.getMessage() + LimitFailures.advice(e));
        }
        limits.onChecked(replica.matchedSequence());
    }

    LimitFailures limits() {
        return limits;
    }
}
