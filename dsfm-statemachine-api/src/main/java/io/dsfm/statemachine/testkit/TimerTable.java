package io.dsfm.statemachine.testkit;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** The scheduled timers, indexed by id and by firing order, as in a node. */
final class TimerTable {

    static final long NO_DEADLINE = Long.MAX_VALUE;

    record Timer(long deadlineNanos, long timerId) {}

    private final Map<Long, Timer> byId = new HashMap<>();
    private final TreeSet<Timer> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Timer::deadlineNanos).thenComparingLong(Timer::timerId));

    TimerTable copy() {
        TimerTable copy = new TimerTable();
        copy.byId.putAll(byId);
        copy.byDeadline.addAll(byDeadline);
        return copy;
    }

    void schedule(long timerId, long deadlineNanos) {
        cancel(timerId);
        Timer timer = new Timer(deadlineNanos, timerId);
        byId.put(timerId, timer);
        byDeadline.add(timer);
    }

    void cancel(long timerId) {
        Timer timer = byId.remove(timerId);
        if (timer != null) {
            byDeadline.remove(timer);
        }
    }

    boolean isDue(long nowNanos) {
        return !byDeadline.isEmpty() && byDeadline.first().deadlineNanos() <= nowNanos;
    }

    /** Removes and returns the earliest timer, which must {@linkplain #isDue be due}. */
    Timer poll() {
        Timer timer = byDeadline.first();
        cancel(timer.timerId());
        return timer;
    }

    long nextDeadlineNanos() {
        return byDeadline.isEmpty() ? NO_DEADLINE : byDeadline.first().deadlineNanos();
    }
}
