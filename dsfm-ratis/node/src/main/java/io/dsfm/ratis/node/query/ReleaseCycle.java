package io.dsfm.ratis.node.query;

import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.node.instance.Instance;

/**
 * The release duty cycle, as queries see it. Queries start and end in that cycle, so that no result is released concurrently.
 *
 * <p>Threading: any thread may call {@link #submit}, {@link #runInline} and {@link #pending}. Only the tasks may call the other
 * methods.
 */
public interface ReleaseCycle {

    /** Queues a task for the next turn, and wakes the release thread. */
    void submit(Runnable task);

    /** Queues a task, and runs the next turn inline unless another thread already is. */
    void runInline(Runnable task);

    /** The queries whose answers the cycle releases. */
    PendingQueries pending();

    boolean isLeader();

    /** The last index that is committed or has a released result. */
    long readIndex();

    /** The position of the instance's last outcome; negative if the instance cannot answer queries. */
    long offeredPosition(Instance instance);

    /** Raises the divergence alarm. */
    void onDivergence(Divergence divergence);

    /** Quarantines an instance whose answer was outvoted. */
    void onOutvoted(Instance instance);
}
