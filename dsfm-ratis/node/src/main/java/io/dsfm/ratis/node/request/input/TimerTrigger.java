package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Appends the input that fires the state machine's timers when one is due, and computes how long the input path may
 * sleep until then.
 *
 * <p>Threading: the input path's duty cycle; any thread may call {@link #needsWakeUp} and {@link #onAppended}.
 */
final class TimerTrigger {

    private static final long IDLE_NANOS = 500_000_000L;
    private static final long RETRY_NANOS = 1_000_000L;
    private static final long NO_DEADLINE = Long.MAX_VALUE;

    private final ExecutionView execution;
    private final LongSupplier logTime;
    private final InFlightInput inFlight = new InFlightInput();
    /** The deadline for which the input path's thread is sleeping. */
    private volatile long awaitedNanos = NO_DEADLINE;

    private volatile BooleanSupplier isPaused = () -> false;

    TimerTrigger(ExecutionView execution, LongSupplier logTime) {
        this.execution = execution;
        this.logTime = logTime;
    }

    void pauseWhile(BooleanSupplier condition) {
        isPaused = condition;
    }

    /** The thread notices the end of a pause within {@link #IDLE_NANOS}. */
    private long deadlineNanos(Progress reached) {
        return isPaused.getAsBoolean() ? NO_DEADLINE : reached.nextDeadlineNanos();
    }

    boolean isDue(Progress reached) {
        return deadlineNanos(reached) <= Math.max(logTime.getAsLong(), reached.timestampNanos());
    }

    void addIfDue(List<Input> batch, Progress reached) {
        if (isDue(reached) && inFlight.tryBegin(reached.index())) {
            batch.add(new Input.FireTimers(Instance.TIMERS_FIRED_MAX));
        }
    }

    void onAppended(long index) {
        inFlight.end(index);
    }

    /** Whether an instance has scheduled a timer before the deadline for which the thread is sleeping. */
    boolean needsWakeUp(Progress reached) {
        return deadlineNanos(reached) < awaitedNanos;
    }

    /** How long the input path's thread may sleep before the next timer is due. */
    long sleepNanos() {
        long deadline = deadlineNanos(execution.progress());
        long now = logTime.getAsLong(); // even without a deadline: LogClock must be read regularly
        long waitNanos = deadline == NO_DEADLINE ? IDLE_NANOS : deadline - now;
        awaitedNanos = waitNanos > 0 ? deadline : NO_DEADLINE;
        if (deadlineNanos(execution.progress()) < deadline) {
            return 0; // an earlier timer appeared before awaitedNanos was set, so its wake-up may have been skipped
        }
        return Math.min(IDLE_NANOS, Math.max(waitNanos, RETRY_NANOS));
    }
}
