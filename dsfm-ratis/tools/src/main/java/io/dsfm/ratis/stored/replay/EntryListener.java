package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;

/** Follows one replica through a {@link ReplayEngine}, on its thread. An exception from a listener ends the replay. */
public interface EntryListener {

    /** Called before the replica executes an entry. */
    default void beforeEntry(InputBatch entry) {}

    /** Receives each outcome while the replica is in the state just after it. */
    default void onOutcome(Outcome outcome) {}

    /** Called after an entry whose checkpoint, if it was reached, matches the replica's outputs. */
    default void afterEntry(InputBatch entry) {}

    /** Called instead of {@link #afterEntry} if a checkpoint shows that the group released other results. */
    default void onMismatch(CheckpointMismatch mismatch) {}

    /**
     * Called instead of {@link #afterEntry} if the state machine threw. The replica is then unusable, so a listener that
     * returns normally must end the replay after this entry.
     */
    default void onFailure(ExecutionException failure) {
        throw failure;
    }
}
