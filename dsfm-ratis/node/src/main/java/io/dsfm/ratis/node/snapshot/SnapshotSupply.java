package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerException;
import java.util.concurrent.CompletableFuture;

/**
 * Provides a snapshot to a member that has no healthy instance. {@link PeerSnapshots} is the other side.
 *
 * <p>Threading: any thread.
 */
final class SnapshotSupply {

    private final Execution execution;
    private final Snapshots snapshots;
    private CompletableFuture<?> taking = CompletableFuture.completedFuture(null);

    SnapshotSupply(Execution execution, Snapshots snapshots) {
        this.execution = execution;
        this.snapshots = snapshots;
    }

    synchronized CompletableFuture<EntryId> onRequest(long neededIndex) {
        long index = Math.max(neededIndex, execution.feed().decisions().lastChoiceIndex());
        if (snapshots.isRestoring()
                || execution.release().doubtsState()
                || execution.executed().index() < index) {
            return refuse("it has no undisputed state that includes the entry");
        }
        boolean isIdle = taking.isDone(); // read first, so that its snapshot is visible below
        EntryId newest = snapshots.newest();
        if (newest.index() >= index && snapshots.maySend(newest)) {
            return CompletableFuture.completedFuture(newest);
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
