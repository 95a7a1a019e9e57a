package io.dsfm.ratis.node;

import io.dsfm.ratis.core.UncommittedTail;
import io.dsfm.ratis.node.log.InterruptedPurge;
import io.dsfm.ratis.node.log.RatisSettings;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.node.snapshot.SnapshotStore.Stored;
import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a starting node's state from its newest snapshot, after the node has joined its group.
 *
 * <p>Ratis needs only the snapshot's last entry, which is in the file's name. The content is verified and loaded in the
 * background, while the node already stores entries and votes. If the content is damaged, the instances restore an
 * older snapshot and replay the log from there. Ratis need not know, because those entries are committed.
 *
 * <p>The state is restored before joining in two cases:
 *
 * <ul>
 *   <li>The snapshot's header or length is wrong.
 *   <li>Log segments must be deleted, which only a verified snapshot justifies.
 * </ul>
 *
 * <p>Threading: Ratis calls {@link #prepare} while it starts. The restore runs on its own thread and holds this
 * object's lock, so that a snapshot from the leader is loaded only after the restore has ended.
 */
final class StartupRestore {

    private static final Logger LOG = LoggerFactory.getLogger(StartupRestore.class);

    private final Execution execution;
    private final SnapshotStore store;
    private final boolean isAlone;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();
    /** The snapshot that remains to be restored after joining, or null. */
    private volatile @Nullable Stored deferred;

    private volatile boolean isSuperseded;

    StartupRestore(Execution execution, SnapshotStore store, boolean isAlone) {
        this.execution = execution;
        this.store = store;
        this.isAlone = isAlone;
    }

    /**
     * Positions execution at the newest snapshot.
     *
     * @param segments Ratis's log directory, which Ratis has not opened yet
     * @param properties those of the starting server
     * @return the snapshot after which the log continues, or null if there is none
     */
    @Nullable
    Stored prepare(Path segments, RaftProperties properties) throws IOException {
        Stored assumed = store.assumeNewest();
        if (assumed != null && !InterruptedPurge.isPending(segments, assumed.entry())) {
            execution.deferRestore(assumed.entry());
            deferred = assumed;
            if (isAlone) { // it would elect itself, since no other node could reject it
                RatisSettings.deferFirstElection(properties);
            }
            return assumed;
        }
        Stored newest = store.findNewest();
        if (newest != null) {
            InterruptedPurge.finish(segments, newest.entry());
            execution.restore(newest.file(), store.identity(), newest.entry());
        }
        outcome.complete(null);
        return newest;
    }

    /** Starts the deferred restore, if there is one. The log must be open. */
    void start() {
        Stored assumed = deferred;
        if (assumed != null) {
            LOG.info("restoring the state; this node already stores entries and votes: snapshot={}", assumed.file());
            Daemons.start("restore", () -> run(assumed));
        }
    }

    private synchronized void run(Stored assumed) {
        if (isSuperseded) {
            return;
        }
        long startNanos = System.nanoTime();
        try {
            Stored intact = store.findNewest();
            if (intact != null && intact.index() < assumed.index()) {
                requireLogAfter(intact);
            }
            execution.load(intact == null ? null : intact.file(), store.identity(), () -> isSuperseded);
            LOG.info(
                    "restored the state: index={}, tookMillis={}",
                    intact == null ? 0 : intact.index(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            outcome.complete(null);
        } catch (IOException | RuntimeException | Error e) {
            if (isSuperseded) {
                LOG.info("abandoned the restore, because the leader has sent a newer snapshot");
            } else {
                outcome.completeExceptionally(e);
            }
        }
    }

    private void requireLogAfter(Stored older) throws IOException {
        if (execution.feed().termAt(older.index() + 1) == UncommittedTail.NO_TERM) {
            throw new IOException("the newest snapshot is damaged, and the log after the previous one was purged: file="
                    + older.file());
        }
    }

    /** Cancels the restore, because a snapshot from the leader is about to replace the files. Does not block. */
    void supersede() {
        isSuperseded = true;
    }

    /** Waits until a superseded restore has stopped using the store and the instances. */
    synchronized void awaitSuperseded() {
        deferred = null;
    }

    /** Reports that the instances have restored the leader's snapshot instead. */
    void onInstalled() {
        outcome.complete(null);
    }

    /** Completes once the node has its state, and fails if the stored snapshots cannot be restored. */
    CompletableFuture<Void> outcome() {
        return outcome;
    }
}
