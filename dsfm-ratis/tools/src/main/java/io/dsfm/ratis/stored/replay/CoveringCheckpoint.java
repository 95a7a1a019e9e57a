package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.history.StoredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first checkpoint that covers a replay's last result, in the entries from the replay's end on. Nothing is executed
 * before it is found, because a replay often stops to avoid the next input, which then has no checkpoint.
 *
 * <p>Threading: the replay's thread; single use.
 */
final class CoveringCheckpoint implements StoredLog.BatchReader {

    private final long sequence;
    private final List<InputBatch> entries = new ArrayList<>();
    private Input.@Nullable Checkpoint found;

    CoveringCheckpoint(long sequence) {
        this.sequence = sequence;
    }

    @Override
    public boolean onBatch(InputBatch entry) {
        if (found == null) {
            entries.add(entry);
            Input.Checkpoint checkpoint = InputBatchCodec.checkpoint(entry.bytes());
            found = checkpoint != null && checkpoint.sequence() >= sequence ? checkpoint : null;
        }
        return found == null;
    }

    /** Returns the checkpoint's sequence, or 0 if there is none. */
    long sequence() {
        return found == null ? 0 : found.sequence();
    }

    /** Executes the remaining inputs that the checkpoint covers. Returns null if it matches, or if there is none. */
    @Nullable
    CheckpointMismatch compare(Replica replica, Consumer<Outcome> outcomes) {
        if (found == null) {
            return null;
        }
        for (InputBatch entry : entries) {
            if (replica.sequence() < found.sequence()) {
                CheckpointMismatch mismatch = entry.index() == replica.lastIndex()
                        ? replica.resume(entry, found.sequence(), outcomes)
                        : replica.execute(entry, found.sequence(), outcomes);
                if (mismatch != null) {
                    return mismatch;
                }
            }
        }
        return replica.sequence() < found.sequence()
                ? new CheckpointMismatch(found.sequence(), replica.chainDigest(), found.chainDigest())
                : replica.compare(found);
    }
}
