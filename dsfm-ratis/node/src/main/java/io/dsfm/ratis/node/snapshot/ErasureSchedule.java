package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.node.release.stream.ResultErasure;
import java.util.concurrent.TimeUnit;

/**
 * Divides the age limit of the log and the snapshots into eight <em>steps</em>. An entry is deleted with its segment, once
 * all snapshots from before the end of that segment are. It is then at most this old:
 *
 * <pre>
 * 1    step   its segment stays open, so the last of those snapshots may be this much newer than the entry
 * 4    steps  that snapshot is retained
 * 2    steps  its deletion waits for a newer snapshot to be written and to pass its grace period
 * 0.75 steps  closing the segment, taking a snapshot and deleting each wait for a poll
 * ----
 * 7.75 steps
 * </pre>
 *
 * <p>The sum assumes that the group has a leader, that no reader holds the log, and that writing a snapshot takes less
 * than two steps. The write and the grace period overlap, because a snapshot's age counts from its last entry.
 */
record ErasureSchedule(Erasure limits) {

    static final long POLL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int STEPS_PER_LIMIT = 8;
    private static final int POLLS_PER_STEP = 4;
    private static final int SNAPSHOT_INTERVAL_STEPS = 2;
    private static final int RETENTION_STEPS = 4;
    private static final int GRACE_STEPS_MAX = 2;
    private static final long GRACE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** Returns how long a segment stays open, and how often a leader appends an entry so that log time passes. */
    long stepNanos() {
        return limits.log().toNanos() / STEPS_PER_LIMIT;
    }

    /** Returns the time between checks, which also expire the result stream. */
    long pollNanos() {
        long forLog = stepNanos() / POLLS_PER_STEP;
        long forResults = ResultErasure.pollNanos(limits.results().toNanos());
        return Math.min(POLL_NANOS_MAX, Math.min(forLog, forResults));
    }

    /** Returns the age of the newest snapshot at which another is taken. */
    long snapshotIntervalNanos() {
        return SNAPSHOT_INTERVAL_STEPS * stepNanos();
    }

    /** Returns the age at which a snapshot, or a file that was set aside, is deleted. */
    long retentionNanos() {
        return RETENTION_STEPS * stepNanos();
    }

    /** Returns how long the log before a new snapshot stays, because followers and archivers may still be reading it. */
    long graceNanos() {
        return Math.min(GRACE_STEPS_MAX * stepNanos(), GRACE_NANOS_MAX);
    }

    /** Whether a snapshot of this age may become the oldest, so that everything before it is deleted. */
    boolean mayBeOldest(long ageNanos) {
        return ageNanos >= graceNanos() && ageNanos < retentionNanos();
    }

    /** Returns the age of its oldest data at which the record of a dispute, or the file of restored calls, is deleted. */
    long evidenceNanos() {
        return (STEPS_PER_LIMIT - 1) * stepNanos();
    }
}
