package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.RaftStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node that cannot execute its whole log campaign after all, if no other node wins. Its log may be the longest, and
 * only a leader can pass that on, or record a decision. There are two such nodes:
 *
 * <ul>
 *   <li>One that is stuck in a call after the last checkpoint. It has computed every released result.
 *   <li>One that contradicts a checkpoint. It becomes a <i>caretaker</i>, which serves nothing.
 * </ul>
 *
 * <p>Safety does not depend on this class: no leader adds a result before it has computed those of all checkpoints.
 *
 * <p>Threading: {@link #onTick} on the tick thread; the rest on any thread.
 */
final class LateCandidacy {

    /** Leaves a node that can serve enough elections to win first. */
    private static final int ELECTION_TIMEOUTS = 3;

    private final Execution execution;
    private final RaftStatus log;

    /** When this node last had a leader, or no trouble. */
    private long untroubledNanos = System.nanoTime();
    /** The end of the log with which this node may campaign, or null. */
    private volatile @Nullable EntryId allowed;

    LateCandidacy(Execution execution, RaftStatus log) {
        this.execution = execution;
        this.log = log;
    }

    boolean isContradicting() {
        return execution.release().dissents().hasLostAll()
                || execution.release().checkpoints().needsReplay();
    }

    boolean isAllowed(EntryId lastLog) {
        return lastLog.equals(allowed);
    }

    void onTick(boolean hasLeader, Duration electionTimeout) {
        long nowNanos = System.nanoTime();
        if (hasLeader || !(isContradicting() || execution.isStalled())) {
            untroubledNanos = nowNanos;
        }
        if (nowNanos - untroubledNanos <= ELECTION_TIMEOUTS * electionTimeout.toNanos()) {
            allowed = null;
        } else if (isContradicting()) {
            allowed = log.lastEntry();
        } else {
            allowIfUnreleased(log.lastEntry());
        }
    }

    private void allowIfUnreleased(EntryId lastLog) {
        Fault fault = execution.mostAdvanced().faults().current();
        if (fault != null && fault.call().isSkippable() && !isAllowed(lastLog)) {
            execution
                    .release()
                    .checkpoints()
                    .hasComputed(lastCheckpoint(fault.call().index(), lastLog.index()))
                    .thenAccept(hasComputed -> allowed = hasComputed ? lastLog : null);
        }
    }

    /** The instance has already compared the checkpoints of the entries before {@code fromIndex}. */
    private Input.Checkpoint lastCheckpoint(long fromIndex, long lastIndex) {
        try {
            for (long index = lastIndex; index >= fromIndex; index--) {
                InputBatch batch = execution.feed().read(index - 1, index);
                Input.Checkpoint found = batch == null ? null : InputBatchCodec.checkpoint(batch.bytes());
                if (found != null && found.sequence() > 0) {
                    return found;
                }
            }
            return Input.Checkpoint.NONE;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the log: " + e.getMessage(), e);
        }
    }
}
