package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.node.instance.Progress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the log time in which this leader served no clients, and decides when an entry records it.
 *
 * <p>Only the time that the leader has seen itself serve, by its monotonic clock, is uptime. All other log time is
 * downtime: the time between the last entry and its election, a pause of the process, and whatever the wall clock has gained.
 *
 * <p>Threading: any thread may call {@link #observe}; the input path's duty cycle calls the rest.
 */
final class DowntimeTracker {

    /** The input path observes twice as often, so a longer interval means that it was frozen or blocked. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Less downtime waits until there is more. */
    private static final long RECORDED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    /** Downtime is worth a feature level once it takes one part in this many of the keys' minimum retention. */
    private static final int RETENTION_DIVISOR = 10;

    private static final long NO_TERM = -1;

    /** The term of the last entry that this node appended. */
    private long loggedTerm = NO_TERM;

    private long observedTerm = NO_TERM;
    /** The uptime in {@code observedTerm}. */
    private long termUptimeNanos;

    private long observedLogNanos;
    private long observedRealNanos;
    private boolean wasServing;
    /** The downtime in {@code loggedTerm} that is not in the log yet. */
    private long unrecordedNanos;

    /** Accounts for the time since the last call. {@code realNanos} is from a monotonic clock. */
    synchronized void observe(long term, long logNanos, long realNanos, boolean isServing) {
        long elapsedNanos = realNanos - observedRealNanos;
        if (elapsedNanos < 0) {
            return; // another thread has observed a later moment
        }
        long servedNanos = wasServing && isServing && elapsedNanos <= PAUSE_NANOS ? elapsedNanos : 0;
        unrecordedNanos = Math.max(0, unrecordedNanos + (logNanos - observedLogNanos) - servedNanos);
        termUptimeNanos = term == observedTerm ? termUptimeNanos + servedNanos : 0;
        observedTerm = term;
        observedLogNanos = logNanos;
        observedRealNanos = realNanos;
        wasServing = isServing;
    }

    /**
     * Returns the downtime for an entry, or null if it needs none.
     *
     * @param isBehind whether the log has entries after {@code reached}
     */
    synchronized Input.@Nullable Downtime due(long term, long timestampNanos, Progress reached, boolean isBehind) {
        long lengthNanos = term == loggedTerm
                ? unrecordedNanos
                : Math.max(0, timestampNanos - reached.timestampNanos() - termUptimeNanos);
        boolean isDue = reached.hasDowntime()
                ? lengthNanos >= RECORDED_NANOS_MIN
                : isFirstNeeded(lengthNanos, timestampNanos, reached, isBehind);
        return isDue ? new Input.Downtime(lengthNanos) : null;
    }

    /** The first downtime rules out earlier versions, so it waits until a session or a key depends on it. */
    private static boolean isFirstNeeded(long lengthNanos, long timestampNanos, Progress reached, boolean isBehind) {
        KeyUsage keys = reached.keys();
        boolean affectsKeys =
                keys.protectedBytes() > 0 && lengthNanos >= keys.limits().minRetentionNanos() / RETENTION_DIVISOR;
        boolean mayAffectNewSessions = isBehind
                && reached.index() > 0
                && lengthNanos >= reached.settings().sessionTimeoutNanos() / 2;
        return timestampNanos >= reached.nearExpiryNanos() || affectsKeys || mayAffectNewSessions;
    }

    /** An entry is in this node's log, with the downtime that it records, if any. */
    synchronized void onLogged(long term, long timestampNanos, Input.@Nullable Downtime recorded) {
        if (term != loggedTerm) {
            loggedTerm = term;
            unrecordedNanos = Math.max(0, observedLogNanos - timestampNanos); // the append may have blocked
        } else if (recorded != null) {
            unrecordedNanos = Math.max(0, unrecordedNanos - recorded.lengthNanos());
        }
    }
}
