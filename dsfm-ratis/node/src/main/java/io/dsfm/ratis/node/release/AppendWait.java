package io.dsfm.ratis.node.release;

import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leader's appending thread wait until the outcomes of its entry are decided.
 *
 * <p>Threading: one thread at a time waits; the release duty cycle wakes it.
 */
final class AppendWait {

    private final List<Instance> instances;
    private final LongSupplier decidedPosition;
    private volatile @Nullable Thread waiting;
    private volatile long awaitedIndex;

    AppendWait(List<Instance> instances, LongSupplier decidedPosition) {
        this.instances = instances;
        this.decidedPosition = decidedPosition;
    }

    /** Returns false after the timeout. */
    boolean await(long index, long timeoutNanos) {
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        awaitedIndex = index;
        waiting = Thread.currentThread();
        long leftNanos = timeoutNanos;
        while (leftNanos > 0 && !isDecided()) {
            LockSupport.parkNanos(this, leftNanos);
            leftNanos = deadlineNanos - System.nanoTime();
        }
        waiting = null;
        return isDecided();
    }

    void onTurn() {
        Thread thread = waiting;
        if (thread != null && isDecided()) {
            LockSupport.unpark(thread);
        }
    }

    private boolean isDecided() {
        for (int i = 0; i < instances.size(); i++) {
            Progress progress = instances.get(i).progress();
            if (progress.index() >= awaitedIndex && progress.position() <= decidedPosition.getAsLong()) {
                return true;
            }
        }
        return false;
    }
}
