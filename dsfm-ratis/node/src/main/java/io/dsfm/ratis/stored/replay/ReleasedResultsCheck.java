package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.CheckpointMismatch;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Replica;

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
    public void afterEntry(InputBatch entry, boolean isWhole) {
        limits.onChecked(entry, isWhole);
    }

    @Override
    public void onMismatch(CheckpointMismatch mismatch) {
        throw new MismatchException(
                mismatch.sequence(), limits.suspect(mismatch.sequence()).orElse(null));
    }

    LimitFailures limits() {
        return limits;
    }
}
