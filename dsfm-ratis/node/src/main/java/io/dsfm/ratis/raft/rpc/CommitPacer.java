package io.dsfm.ratis.raft.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets a busy leader's Ratis commit once per interval instead of once per entry. Each of its commits wakes two threads on
 * the leader and one on every follower, and results do not wait for it while {@link EarlyCommit} decides.
 *
 * <p>Threading: any thread. Reports run outside the lock.
 *
 * <p>Invariant: a report waits for at most one interval, and only after a recent early commit. So an isolated entry is not
 * delayed, and pacing ends during joint consensus.
 */
final class CommitPacer {

    private static final long INTERVAL_MILLIS = 5;

    private final List<Runnable> deferred = new ArrayList<>();

    private boolean isPacing;

    /** Whether there was an early commit since the interval began. */
    private boolean isBusy;

    /** Runs {@code report}, which tells Ratis of a new flush index or match index, now or at the end of the interval. */
    void report(Runnable report) {
        synchronized (this) {
            if (isPacing) {
                if (!deferred.contains(report)) {
                    deferred.add(report);
                }
                return;
            }
        }
        report.run();
    }

    /** Entries were committed early. Called after the report that lets Ratis commit them. */
    void onEarlyCommit(ScheduledExecutorService timer) {
        synchronized (this) {
            isBusy = isPacing;
            if (isPacing) {
                return;
            }
            isPacing = true;
        }
        schedule(timer);
    }

    private void schedule(ScheduledExecutorService timer) {
        try {
            timer.schedule(() -> endInterval(timer), INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            endInterval(timer); // the node is shutting down
        }
    }

    private void endInterval(ScheduledExecutorService timer) {
        List<Runnable> due;
        boolean continues;
        synchronized (this) {
            due = List.copyOf(deferred);
            deferred.clear();
            continues = isBusy;
            isPacing = isBusy;
            isBusy = false;
        }
        if (continues) {
            schedule(timer);
        }
        due.forEach(Runnable::run);
    }
}
