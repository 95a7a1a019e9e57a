package io.dsfm.ratis.stored.archiver;

/**
 * Tracks how long archiving has been failing, and rate-limits the warnings about it.
 *
 * <p>Threading: one thread.
 */
final class Outage {

    /** Failures that last less than this, such as an election, are not logged. */
    private static final long QUIET_MILLIS = 3_000;

    private static final long WARN_INTERVAL_MILLIS = 30_000;

    private long workedMillis;
    private long nextWarningMillis;
    private boolean hasWarned;

    Outage(long nowMillis) {
        onSuccess(nowMillis);
    }

    void onSuccess(long nowMillis) {
        workedMillis = nowMillis;
        nextWarningMillis = nowMillis + QUIET_MILLIS;
        hasWarned = false;
    }

    boolean isWarningDue(long nowMillis) {
        return nowMillis - nextWarningMillis >= 0;
    }

    void onWarned(long nowMillis) {
        nextWarningMillis = nowMillis + WARN_INTERVAL_MILLIS;
        hasWarned = true;
    }

    /** Whether there was a warning since the last success. */
    boolean hasWarned() {
        return hasWarned;
    }

    long lengthMillis(long nowMillis) {
        return nowMillis - workedMillis;
    }
}
