package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.RaftStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node that cannot execute its whole log campaign after all. Its log may be the longest, and
 * only a leader can pass that on, or record a decision. There are two such nodes:
 *
 * <ul>
 *   <li>One that is stuck in a call after the last checkpoint. It campaigns as soon as it has compared that checkpoint.
 *   <li>One that contradicts a checkpoint, or is stuck before one or outside a call, for example in a migration. If
 *       no other node wins, it becomes a <i>caretaker</i>, which serves nothing.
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
        boolean isStuck = execution.feed().isOpen() && execution.isStuck();
        MachineCall call = isStuck ? execution.stuckCall() : null;
        boolean isContradicting = isContradicting();
        boolean isTroubled = isStuck || isContradicting;
        if (hasLeader || !isTroubled) {
            untroubledNanos = nowNanos;
        }
        boolean isOverdue = nowNanos - untroubledNanos > ELECTION_TIMEOUTS * electionTimeout.toNanos();
        if (call != null && !isContradicting) {
            allowIfUnreleased(call, log.lastEntry(), isOverdue);
        } else {
            allowed = isOverdue ? log.lastEntry() : null;
        }
    }

    /** The instance has compared the checkpoints of the entries before the call's. The rest may need a commit, and so a leader. */
    private void allowIfUnreleased(MachineCall stuck, EntryId lastLog, boolean isOverdue) {
        Input.Checkpoint last = execution.feed().lastCheckpoint(stuck.index());
        if (last.sequence() >= stuck.sequence()) {
            allowed = isOverdue ? lastLog : null;
        } else {
            execution
                    .release()
                    .checkpoints()
                    .hasComputed(last)
                    .thenAccept(hasComputed -> allowed = hasComputed || isOverdue ? lastLog : null);
        }
    }
}
