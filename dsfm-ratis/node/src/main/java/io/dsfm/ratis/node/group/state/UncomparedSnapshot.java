package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Withholds a snapshot that no other voter has compared, until they have been asked about this node's current state. Its
 * receiver would vote for that state, and could turn a wrong minority into a majority. If no node contradicts, the snapshot is
 * sent, because the group may need the receiver for its quorum.
 *
 * <p>Threading: any thread. Nothing blocks.
 */
final class UncomparedSnapshot {

    private final long index;
    private final String self;
    private final Execution execution;
    private final Function<StatePoint, StatePoll> compare;
    private final AtomicReference<@Nullable StatePoll> poll = new AtomicReference<>();
    private volatile boolean isContradicted;
    private volatile boolean isCleared;

    UncomparedSnapshot(long index, String self, Execution execution, Function<StatePoint, StatePoll> compare) {
        this.index = index;
        this.self = self;
        this.execution = execution;
        this.compare = compare;
    }

    /** Returns whether the snapshot at an index may be sent now. Call it again until it may. */
    boolean maySend(long snapshotIndex) {
        if (snapshotIndex != index || isCleared) {
            return true;
        }
        ReleaseAgent release = execution.release();
        if (release.states().isDisputed() || isContradicted && (release.isDisputed() || !execution.isFit())) {
            isContradicted = true;
            poll.set(null);
            return false;
        }
        StatePoll current = poll.get();
        if (current == null) {
            poll.set(compare.apply(execution.mostAdvanced().progress().point()));
        } else if ((current.isComplete() || current.isOverdue()) && poll.compareAndSet(current, null)) {
            // An instance that hangs in a call never votes, and the decision about that call may need the receiver.
            isContradicted = current.contradicts(self);
            isCleared = !isContradicted;
        }
        return isCleared;
    }

    /** Whether a member needs the snapshot, and cannot get it before the dispute has ended. */
    boolean isWithheld() {
        return isContradicted;
    }
}
