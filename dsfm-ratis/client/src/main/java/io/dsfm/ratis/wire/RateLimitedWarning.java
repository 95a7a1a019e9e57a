package io.dsfm.ratis.wire;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Rate-limits repeated log messages. The first occurrence is logged immediately, and later ones at growing intervals
 * with a count of the suppressed repeats. If a message does not occur for a whole interval, its interval is reset.
 *
 * <p>Threading: thread-safe.
 */
public final class RateLimitedWarning {

    private static final long PAUSE_NANOS_MIN = TimeUnit.MINUTES.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
    /** Bounds the map, because remote peers can cause arbitrarily many distinct messages. */
    private static final int KEPT_MAX = 1_000;

    private static final long NOT_DUE = -1;

    private final Map<String, History> histories = new HashMap<>();

    private static final class History {
        private long loggedNanos;
        private long occurredNanos;
        private long pauseNanos = PAUSE_NANOS_MIN;
        private long suppressed;
    }

    /**
     * Logs {@code text} at {@code level}, or at DEBUG while it is suppressed.
     *
     * @param key identifies the message; it must stay the same across repeats, while the text may vary
     */
    public void log(Logger log, Level level, String key, String text) {
        long suppressed = next(key, System.nanoTime());
        if (suppressed == NOT_DUE) {
            log.debug("{}", text);
        } else if (suppressed == 0) {
            log.atLevel(level).log("{}", text);
        } else {
            log.atLevel(level).log("{} ({} repeats suppressed)", text, suppressed);
        }
    }

    /** Records an occurrence and returns whether it should be logged. */
    public boolean isDue(String key, long nowNanos) {
        return next(key, nowNanos) != NOT_DUE;
    }

    /** Records an occurrence. Returns the number of suppressed repeats if it should be logged, otherwise NOT_DUE. */
    private synchronized long next(String key, long nowNanos) {
        History last = histories.get(key);
        if (last == null || nowNanos - last.occurredNanos >= last.pauseNanos) {
            if (histories.size() >= KEPT_MAX) {
                histories.clear();
            }
            History first = new History();
            first.loggedNanos = nowNanos;
            first.occurredNanos = nowNanos;
            histories.put(key, first);
            return 0;
        }
        last.occurredNanos = nowNanos;
        if (nowNanos - last.loggedNanos < last.pauseNanos) {
            last.suppressed++;
            return NOT_DUE;
        }
        long suppressed = last.suppressed;
        last.suppressed = 0;
        last.loggedNanos = nowNanos;
        last.pauseNanos = Math.min(2 * last.pauseNanos, PAUSE_NANOS_MAX);
        return suppressed;
    }
}
