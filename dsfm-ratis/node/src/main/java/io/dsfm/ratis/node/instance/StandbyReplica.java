package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replica in a second host process that catches up with an instance in order to take over from its current process.
 *
 * <p>Threading: a dedicated thread until {@link #isDone}, then the instance's thread. The instance's thread may call
 * {@link #follow} at any time.
 */
final class StandbyReplica {

    /** How often to restart from a newer snapshot because the log was purged in the meantime. */
    private static final int RESTORES_MAX = 5;
    /** The lag in entries that counts as caught up. The instance's thread executes the rest at the switch. */
    private static final long CAUGHT_UP_LAG = 8;

    private final ProcessReplicas replicas;
    private final EntryFeed feed;
    private volatile long target;
    private volatile @Nullable Replica replica;
    private volatile @Nullable String problem;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private StandbyReplica(ProcessReplicas replicas, EntryFeed feed, long target) {
        this.replicas = replicas;
        this.feed = feed;
        this.target = target;
    }

    /**
     * Starts catching up.
     *
     * @param target the last index that the instance has executed
     * @param signal called when the standby has caught up or failed
     */
    static StandbyReplica start(ProcessReplicas replicas, EntryFeed feed, long target, Runnable signal, String label) {
        StandbyReplica standby = new StandbyReplica(replicas, feed, target);
        Daemons.start("standby-" + label, () -> {
            standby.run();
            signal.run();
        });
        return standby;
    }

    private void run() {
        try {
            long through;
            restore();
            do {
                through = goal();
                catchUpFromLog(through);
            } while (goal() > through + CAUGHT_UP_LAG);
        } catch (IOException | RuntimeException e) {
            problem = e.toString();
        }
        done.complete(null);
    }

    private void restore() throws IOException {
        closeReplica();
        replica = replicas.restore(feed.committed().index());
    }

    /** Frees the replica's idempotency keys, as soon as the dedicated thread has finished with them. */
    void discard() {
        done.thenRun(this::closeReplica);
    }

    private void closeReplica() {
        if (replica != null) {
            replica.close();
        }
    }

    /** Never ahead of the instance, and only committed entries. */
    private long goal() {
        return Math.min(target, feed.committed().index());
    }

    private void catchUpFromLog(long through) throws IOException {
        for (int left = RESTORES_MAX; ; left--) {
            try {
                catchUp(through);
                return;
            } catch (IOException e) {
                if (left == 0) {
                    throw e;
                }
                restore();
            }
        }
    }

    /** Updates the last index that the instance has executed. */
    void follow(long index) {
        target = index;
    }

    /** Executes the log through this index, unless the replica is already past it. */
    void catchUp(long through) throws IOException {
        Replica behind = replica();
        for (InputBatch batch = feed.read(behind.lastIndex(), through);
                batch != null;
                batch = feed.read(behind.lastIndex(), through)) {
            long committedIndex = feed.committed().index();
            behind.forgetBefore(committedIndex);
            if (batch.index() > committedIndex) {
                behind.mark();
            }
            behind.execute(batch, outcome -> {});
        }
    }

    /** Whether the standby has caught up or failed. */
    boolean isDone() {
        return done.isDone();
    }

    /** Returns why the standby failed, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    ProcessReplicas replicas() {
        return replicas;
    }

    /** Returns the replica. Valid once the standby has caught up. */
    Replica replica() {
        return Objects.requireNonNull(replica, "not restored");
    }
}
