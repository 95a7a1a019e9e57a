package io.dsfm.ratis.node.instance.feed;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Batches fsyncs at release levels whose results do not wait for the disk: the log is flushed after a pause, once for
 * all entries that arrived during it. An entry whose result must be committed ends the pause. There is no pause while a
 * new leader waits for its first entry to commit, because all clients wait for that.
 *
 * <p>Threading: the log's worker thread waits here; any thread may call the other methods.
 *
 * <p>Invariant: no flush is delayed by more than the pause.
 */
public final class FlushDelay {

    public static final FlushDelay NONE = new FlushDelay(Duration.ZERO);

    private static final long NONE_AWAITED = 0;

    private final long pauseNanos;
    /** The index of the newest entry whose result waits for the disk. */
    private volatile long urgentIndex;
    /** The log is flushed, or being flushed, up to this index. Written by the worker thread. */
    private volatile long flushedIndex;

    private volatile @Nullable Thread waiting;
    private volatile long committedTerm;
    /** The term whose leader is not ready yet, or {@link #NONE_AWAITED}. */
    private final AtomicLong awaitedTerm = new AtomicLong(NONE_AWAITED);

    private volatile boolean isEnded;
    /** Whether the checkpoint of an urgent entry may still follow. Guarded by the log's lock. */
    private boolean isCheckpointUrgent;

    public FlushDelay(Duration pause) {
        pauseNanos = pause.toNanos();
    }

    /** An entry is being appended. Called before it is queued for the worker thread. */
    public void onAppended(InputBatch batch) {
        if (pauseNanos > 0
                && (batch.needsCommit() || isCheckpointUrgent && InputBatchCodec.isOnlyCheckpoint(batch.bytes()))) {
            isCheckpointUrgent = true;
            urgentIndex = batch.index();
            LockSupport.unpark(waiting);
        } else {
            isCheckpointUrgent = false;
        }
    }

    /** Waits until it is time to flush the entries written so far, which end at {@code writtenIndex}. */
    public void await(long writtenIndex) {
        if (pauseNanos == 0) {
            return;
        }
        long startNanos = System.nanoTime();
        waiting = Thread.currentThread();
        long restNanos = pauseNanos;
        while (restNanos > 0 && mayDelay() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, restNanos);
            restNanos = pauseNanos - (System.nanoTime() - startNanos);
        }
        waiting = null;
        flushedIndex = writtenIndex;
    }

    /** Whether nothing waits for the next flush. */
    private boolean mayDelay() {
        return !isEnded && awaitedTerm.get() == NONE_AWAITED && urgentIndex <= flushedIndex;
    }

    /** Suspends the pause until an entry of the new leader's {@code term} is committed. */
    public void onLeaderChanged(long term) {
        if (term > committedTerm) {
            awaitedTerm.set(term);
            if (term <= committedTerm) {
                awaitedTerm.compareAndSet(term, NONE_AWAITED); // committed in the meantime
            }
            LockSupport.unpark(waiting);
        }
    }

    /** An entry of this term is committed. Called by one thread at a time. */
    public void onCommitted(long term) {
        if (term > committedTerm) {
            committedTerm = term;
            long awaited = awaitedTerm.get();
            if (awaited <= term) {
                awaitedTerm.compareAndSet(awaited, NONE_AWAITED);
            }
        }
    }

    /** Disables the pause for shutdown. */
    public void end() {
        isEnded = true;
        LockSupport.unpark(waiting);
    }
}
