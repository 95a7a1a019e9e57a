package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.history.StoredLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first state digest that the log records at or after a replay's end. As in {@link CoveringCheckpoint}, nothing is
 * executed before it is found.
 *
 * <p>Threading: the replay's thread; single use.
 */
final class CoveringState implements StoredLog.BatchReader {

    /** Bounds the entries that are kept in memory. The log of version 1.0 has no digest at all. */
    private static final long BYTES_MAX =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final long sequence;
    private final List<InputBatch> entries = new ArrayList<>();
    private long bytes;
    private Input.@Nullable StateCheckpoint found;

    CoveringState(long sequence) {
        this.sequence = sequence;
    }

    private boolean isSearching() {
        return found == null && bytes < BYTES_MAX;
    }

    @Override
    public boolean onBatch(InputBatch entry) {
        if (isSearching()) {
            entries.add(entry);
            bytes += entry.bytes().length;
            for (Input input : entry.inputs()) {
                if (input instanceof Input.StateCheckpoint agreed && agreed.sequence() >= sequence) {
                    found = agreed;
                }
            }
        }
        return isSearching();
    }

    /** Executes up to the digest. Returns null unless the outputs match so far and the state there differs. */
    @Nullable
    CheckpointMismatch compare(Replica replica) {
        if (found == null) {
            return null;
        }
        long last = found.sequence();
        replica.digests(each -> each == last);
        CoveringCheckpoint outputs = new CoveringCheckpoint(last);
        entries.stream().filter(entry -> entry.index() >= replica.lastIndex()).forEach(outputs::onBatch);
        try {
            CheckpointMismatch mismatch = outputs.compare(replica, outcome -> {});
            return mismatch == null || mismatch.isOfState() ? replica.states.compare(found) : null;
        } catch (ExecutionException | VersionException e) {
            return null; // the replay may have stopped early to avoid this very input
        }
    }
}
