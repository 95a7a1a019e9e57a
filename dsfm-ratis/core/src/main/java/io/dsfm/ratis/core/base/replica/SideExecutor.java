package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Executes calls on a state machine that runs beside a {@link Replica}, with the replica's own code for calls and timers.
 * It has no log and no sessions. The caller supplies each call's context and chooses which timer fires, so a call keeps its
 * sequence even if this side has fired other timers.
 *
 * <p>A call that a limit aborts is failed immediately, as a group would fail it.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link ExecutionException} if the state machine throws, and {@link IllegalStateException} if an aborted call
 * cannot be failed.
 */
public final class SideExecutor {

    /** The undo log has only one mark at a time, so its index does not matter. */
    private static final long MARK = 0;

    private final UndoLog undo = new UndoLog();
    private final TimerTable timers = new TimerTable(undo);
    private final Output output;
    private final CallRunner runner;

    /** Whether the current call may still be failed. A background step may not, because it would only be repeated. */
    private boolean canFail;

    private @Nullable Throwable aborted;

    public SideExecutor(int outputBytesMax) {
        output = new Output(outputBytesMax, timers);
        runner = new CallRunner(output, this::beginAttempt);
    }

    /** Sets the output limit of the calls that follow. */
    public void limitOutput(OutputLimit limit) {
        output.limit(limit);
    }

    /** Returns the pending timers, which the calls schedule and cancel. */
    public TimerTable timers() {
        return timers;
    }

    /** Schedules all timers that are pending in a replica. */
    public void copyTimers(Replica replica) {
        long[] pending = replica.timers(Long.MIN_VALUE, Long.MIN_VALUE, Integer.MAX_VALUE);
        for (int i = 0; i < pending.length; i += 2) {
            long deadlineNanos = pending[i];
            long timerId = pending[i + 1];
            timers.schedule(timerId, deadlineNanos);
        }
    }

    /** Executes an input, and returns its encoded output. */
    public byte[] execute(StateMachine machine, InputContext context, byte[] input) {
        beginCall(true);
        runner.execute(machine, context, ByteBuffer.wrap(input).asReadOnlyBuffer(), 0, input.length);
        return output.toByteArray();
    }

    /** Fires a timer that the caller has removed from {@link #timers}, or takes a background step. Returns its output. */
    public byte[] fire(StateMachine machine, InputContext context, long timerId) {
        beginCall(timerId != StateMachine.BACKGROUND_TIMER_ID);
        runner.fire(machine, context, new TimerTable.Timer(context.timestampNanos(), timerId));
        return output.toByteArray();
    }

    private void beginCall(boolean isFailable) {
        canFail = isFailable;
        aborted = null;
    }

    private boolean beginAttempt(@Nullable Throwable cause) {
        if (cause == null) {
            return false;
        }
        if (!canFail) {
            throw new IllegalStateException("the call was aborted: " + cause.getMessage(), cause);
        }
        canFail = false;
        aborted = cause;
        return true;
    }

    /** Returns why the last call was aborted and then failed, or null if it was not. */
    public @Nullable Throwable aborted() {
        return aborted;
    }

    /** Returns why the last output is a fallback, or null if it is not. */
    public @Nullable Throwable failure() {
        return output.failure();
    }

    /** As {@link Output#sentCalls}. */
    public byte[] sentCalls() {
        return output.sentCalls();
    }

    /** Makes the current timers the target of {@link #revertTimers}, in place of any earlier one. */
    public void markTimers() {
        undo.clear();
        undo.mark(MARK);
    }

    /** Undoes all changes of the timers since {@link #markTimers}. It may be called repeatedly. */
    public void revertTimers() {
        undo.revertTo(MARK);
    }
}
