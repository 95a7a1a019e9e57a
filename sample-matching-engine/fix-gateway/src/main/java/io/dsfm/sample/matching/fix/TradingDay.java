package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.orderentry.Step;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import quickfix.SessionSchedule;
import quickfix.SystemTime;

/** A trading day is one period of the FIX session's schedule. */
record TradingDay(SessionSchedule schedule) {

    /** Longer than a weekly schedule's period. */
    private static final long MAX_LENGTH_MILLIS = Duration.ofDays(8).toMillis();

    /** Returns the first moment after the present day, or one of the constants of {@link Step.Day}. */
    long endNanos(long nowMillis) {
        if (schedule.isNonStopSession()) {
            return Step.Day.ENDLESS;
        }
        if (!isSameDay(nowMillis, nowMillis)) {
            return Step.Day.CLOSED;
        }
        // QuickFIX/J does not tell when a period ends, only whether two moments are in the same one.
        long inside = nowMillis;
        long outside = nowMillis + MAX_LENGTH_MILLIS;
        while (outside - inside > 1) {
            long middle = (inside + outside) / 2;
            if (isSameDay(nowMillis, middle)) {
                inside = middle;
            } else {
                outside = middle;
            }
        }
        return TimeUnit.MILLISECONDS.toNanos(outside);
    }

    boolean isSameDay(long oneMillis, long otherMillis) {
        return schedule.isSameSession(SystemTime.getUtcCalendar(oneMillis), SystemTime.getUtcCalendar(otherMillis));
    }
}
