package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.node.instance.Progress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the log time in which this leader served no clients, and decides when an entry records it.
 *
 * <p>Only the time that the leader has seen itself serve, by its monotonic clock, is uptime. All other log time is
 * downtime: the time between the last entry and its election, a pause of the process, and whatever the wall clock has gained.
 *
 * <p>The first downtime in the log rules out earlier versions of DSFM, so it waits until a result depends on it. Until then, a
 * quiet leader logs an empty entry now and then, or its successor would take the quiet time for an outage.
 *
 * <p>Threading: any thread may call {@link #observe}; the input path's duty cycle calls the rest.
 */
final class DowntimeTracker {

    /** The input path observes twice as often, so a longer interval means that it was frozen or blocked. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Less downtime waits until there is more. */
    private static final long RECORDED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    /** Less than one part in this many of their minimum retention is no outage for the keys. */
    private static final int RETENTION_DIVISOR = 10;

    /** Less than one part in this many of the timeout cannot expire a client, which is heard three times per timeout. */
    private static final int TIMEOUT_DIVISOR = 4;

    private static final long NO_TERM = -1;

    private final BooleanSupplier forgetsExpiredIds;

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
    /** The uptime since the last entry, or since an empty one was asked for. */
    private long quietNanos;
    /** The uptime since downtime that no result depended on was last forgotten. */
    private long rememberedNanos;

    /** If {@code forgetsExpiredIds}, the expiry of a client id needs no downtime in the log. */
    DowntimeTracker(BooleanSupplier forgetsExpiredIds) {
        this.forgetsExpiredIds = forgetsExpiredIds;
    }

    /** Accounts for the time since the last call. {@code realNanos} is from a monotonic clock. */
    synchronized void observe(long term, long logNanos, long realNanos, boolean isServing) {
        long elapsedNanos = realNanos - observedRealNanos;
        if (elapsedNanos < 0) {
            return; // another thread has observed a later moment
        }
        long servedNanos = wasServing && isServing && elapsedNanos <= PAUSE_NANOS ? elapsedNanos : 0;
        unrecordedNanos = Math.max(0, unrecordedNanos + (logNanos - observedLogNanos) - servedNanos);
        termUptimeNanos = term == observedTerm ? termUptimeNanos + servedNanos : 0;
        quietNanos += servedNanos;
        rememberedNanos += servedNanos;
        observedTerm = term;
        observedLogNanos = logNanos;
        observedRealNanos = realNanos;
        wasServing = isServing;
    }

    /** Returns whether an empty entry should show that the group is up. The caller must then append one. */
    synchronized boolean tryEndQuiet(Progress reached) {
        boolean isDue = !reached.hasDowntime() && quietNanos >= harmfulNanos(reached) / 2;
        if (isDue) {
            quietNanos = 0;
        }
        return isDue;
    }

    /** Returns the shortest downtime that may matter to a session or a key, or {@link Long#MAX_VALUE} if none can. */
    private static long harmfulNanos(Progress reached) {
        KeyUsage keys = reached.keys();
        boolean hasOpenSessions = reached.idleSessions().openHeardNanos() != IdleSessions.NO_SESSION;
        return Math.min(
                hasOpenSessions ? reached.settings().sessionTimeoutNanos() / TIMEOUT_DIVISOR : Long.MAX_VALUE,
                harmfulNanos(keys));
    }

    /** A key that has lost its protection is evicted only at its retention, or by a full table. */
    private static long harmfulNanos(KeyUsage keys) {
        if (keys.protectedBytes() == 0) {
            return Long.MAX_VALUE;
        }
        KeyLimits limits = keys.limits();
        long untilEvictionNanos = limits.retentionNanos() - limits.minRetentionNanos();
        if (keys.protectedBytes() >= limits.softBytesMax() / 2) {
            untilEvictionNanos = 0;
        } else if (keys.bytes() >= limits.softBytesMax() / 2) {
            // The requests that have piled up in a long outage may displace the whole table.
            untilEvictionNanos = Math.min(untilEvictionNanos, limits.minRetentionNanos());
        }
        return Math.max(untilEvictionNanos, limits.minRetentionNanos() / RETENTION_DIVISOR);
    }

    /**
     * Returns the downtime for an entry, or null if it needs none.
     *
     * @param timeoutNanos the sessions' timeout, or the one that this leader is about to set if that is shorter
     * @param isBehind whether the log has entries after {@code reached}
     */
    synchronized Input.@Nullable Downtime due(
            long term, long timestampNanos, long timeoutNanos, Progress reached, boolean isBehind) {
        long lengthNanos = term == loggedTerm
                ? unrecordedNanos
                : Math.max(0, timestampNanos - reached.timestampNanos() - termUptimeNanos);
        if (reached.hasDowntime()) {
            return lengthNanos >= RECORDED_NANOS_MIN ? new Input.Downtime(lengthNanos) : null;
        }
        boolean mayAffectNewSessions = isBehind && reached.index() > 0 && lengthNanos >= timeoutNanos / 2;
        if (mayAffectNewSessions
                || lengthNanos >= harmfulNanos(reached.keys())
                || sessionsNeedFirst(reached.idleSessions(), lengthNanos, timestampNanos, timeoutNanos)) {
            return new Input.Downtime(lengthNanos);
        }
        if (rememberedNanos > timeoutNanos) {
            // Otherwise, the short stalls of many months would add up to an outage.
            rememberedNanos = 0;
            unrecordedNanos = 0;
        }
        return null;
    }

    private boolean sessionsNeedFirst(IdleSessions idle, long lengthNanos, long nowNanos, long timeoutNanos) {
        long marginNanos = timeoutNanos / TIMEOUT_DIVISOR;
        // After an outage, a client needs time to find the leader.
        boolean isExpiredByOutage =
                lengthNanos >= marginNanos && nowNanos - idle.openHeardNanos() >= timeoutNanos - marginNanos;
        boolean isResumableExpired =
                !forgetsExpiredIds.getAsBoolean() && nowNanos - idle.resumableHeardNanos() > timeoutNanos;
        return isExpiredByOutage || isResumableExpired || idle.isCrowded();
    }

    /** An entry is in this node's log, with the downtime that it records, if any. */
    synchronized void onLogged(long term, long timestampNanos, Input.@Nullable Downtime recorded) {
        quietNanos = 0;
        if (term != loggedTerm) {
            loggedTerm = term;
            unrecordedNanos = Math.max(0, observedLogNanos - timestampNanos); // the append may have blocked
        } else if (recorded != null) {
            unrecordedNanos = Math.max(0, unrecordedNanos - recorded.lengthNanos());
        }
    }
}
