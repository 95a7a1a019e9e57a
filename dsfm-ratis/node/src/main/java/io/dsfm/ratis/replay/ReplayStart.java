package io.dsfm.ratis.replay;

import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.replay.stored.LogSurvey;
import org.jspecify.annotations.Nullable;

/**
 * The starting state of a replay.
 *
 * @param snapshot the restored snapshot, or null for the initial state
 * @param index the last entry in that state; 0 for the initial state
 * @param sequence the last input in that state
 * @param digest the digest of that state
 * @param survey a summary of the log that follows
 */
public record ReplayStart(@Nullable SnapshotName snapshot, long index, long sequence, long digest, LogSurvey survey) {

    /**
     * Returns the last sequence that is known to be committed, because a snapshot or checkpoint covers it. Later inputs
     * are in this node's log, but the directory does not show whether they were committed.
     */
    public long settledSequence() {
        return Math.max(sequence, survey.releasedSequence());
    }
}
