package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.peer.PeerException;
import java.util.concurrent.CompletableFuture;

/**
 * Provides a snapshot to a member that has no healthy instance. {@link PeerSnapshots} is the other side.
 *
 * <p>Threading: any thread.
 */
final class SnapshotSupply {

    /** As a request's index, asks only whether this node's snapshots are damaged. Earlier versions never say so. */
    static final long DAMAGE_QUERY = -1;
    /** The reply to a {@link #DAMAGE_QUERY} if they are. */
    static final EntryId DAMAGED = new EntryId(0, -1);

    private final Execution execution;
    private final Snapshots snapshots;
    private CompletableFuture<?> taking = CompletableFuture.completedFuture(null);

    SnapshotSupply(Execution execution, Snapshots snapshots) {
        this.execution = execution;
        this.snapshots = snapshots;
    }

    synchronized CompletableFuture<EntryId> onRequest(long neededIndex) {
        if (neededIndex == DAMAGE_QUERY) {
            return CompletableFuture.completedFuture(snapshots.lacksGoodCopy() ? DAMAGED : EntryId.NONE);
        }
        long index = Math.max(neededIndex, execution.feed().decisions().lastChoiceIndex());
        ReleaseAgent release = execution.release();
        boolean isInDoubt = release.doubtsState();
        boolean hasLost = isInDoubt
                && (release.checkpoints().isContradicted() || release.dissents().hasLostAll());
        if (snapshots.isRestoring() || hasLost || execution.executed().index() < index) {
            return refuse("it has no undisputed state that includes the entry");
        }
        boolean isIdle = taking.isDone(); // read first, so that its snapshot is visible below
        EntryId newest = snapshots.newest();
        // The receiver may break a tie, so the snapshot must be known to have been confirmed before the dispute.
        boolean isUndisputed = !isInDoubt || newest.index() == snapshots.store.publishedIndex();
        if (newest.index() >= index && isUndisputed && snapshots.maySend(newest)) {
            return CompletableFuture.completedFuture(newest);
        }
        if (isInDoubt) {
            return refuse("its state is disputed");
        }
        if (snapshots.isBorrowing()) {
            return refuse("its instances cannot write a snapshot");
        }
        if (execution.isStalled()) {
            return refuse("its instances are stalled");
        }
        if (taking.isCompletedExceptionally()) {
            taking = CompletableFuture.completedFuture(null);
            return refuse("its snapshot has failed");
        }
        if (isIdle) {
            taking = snapshots.take();
        }
        return CompletableFuture.completedFuture(EntryId.NONE);
    }

    private static CompletableFuture<EntryId> refuse(String reason) {
        return CompletableFuture.failedFuture(new PeerException(reason));
    }
}
