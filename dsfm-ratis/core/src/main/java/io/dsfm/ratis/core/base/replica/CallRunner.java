package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.outcome.Hex;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one input or timer on a state machine, attempt by attempt, and leaves its result in an {@link Output}. An
 * attempt that a limit {@linkplain Output#markAborted aborts} is followed by another, which repeats the call or fails it.
 *
 * <p>Threading: the machine's thread.
 *
 * <p>Failure: anything that the state machine throws, except {@link MachineLostException}, is wrapped in an
 * {@link ExecutionException} that identifies the input.
 */
final class CallRunner {

    interface Attempts {
        /**
         * Precedes each attempt, and returns whether to fail the call instead of executing it.
         *
         * @param aborted why the previous attempt was aborted; null before the first
         */
        boolean begin(@Nullable Throwable aborted);
    }

    private final Output output;
    private final Attempts attempts;

    CallRunner(Output output, Attempts attempts) {
        this.output = output;
        this.attempts = attempts;
    }

    /** Executes the input in a range of {@code view}, which is read-only. */
    void execute(StateMachine machine, InputContext context, ByteBuffer view, int offset, int length) {
        Throwable aborted = null;
        do {
            boolean isFailed = attempts.begin(aborted);
            attemptInput(machine, context, view.slice(offset, length), isFailed);
            aborted = output.aborted();
        } while (aborted != null);
    }

    /** Fires a timer that is no longer pending, and returns whether it was failed. */
    boolean fire(StateMachine machine, InputContext context, TimerTable.Timer timer) {
        Throwable aborted = null;
        boolean isFailed;
        do {
            isFailed = attempts.begin(aborted);
            attemptTimer(machine, context, timer, isFailed);
            aborted = output.aborted();
        } while (aborted != null);
        return isFailed;
    }

    private void attemptInput(StateMachine machine, InputContext context, ByteBuffer input, boolean isFailed) {
        output.begin(context);
        try {
            if (isFailed) {
                MachineInternals.of(machine).failInput(context, input, output);
            } else {
                machine.execute(context, input, output);
            }
            output.finish();
        } catch (Throwable e) {
            throw MachineSlot.failure(
                    "the state machine threw on an input: " + MachineSlot.at(context) + ", clientId="
                            + context.clientId() + ", input=" + Hex.of(input.clear()),
                    withOverflow(e));
        }
    }

    private void attemptTimer(StateMachine machine, InputContext context, TimerTable.Timer timer, boolean isFailed) {
        output.begin(false);
        try {
            if (isFailed) {
                MachineInternals.of(machine).failTimer(context, timer.timerId(), output);
            } else {
                machine.onTimer(context, timer.timerId(), output);
            }
            output.finish();
        } catch (Throwable e) {
            throw MachineSlot.failure(
                    "the state machine threw on a timer: " + MachineSlot.at(context) + ", timerId=" + timer.timerId()
                            + ", deadlineNanos=" + timer.deadlineNanos(),
                    withOverflow(e));
        }
    }

    /** Keeps an exceeded limit visible behind an exception of the state machine's own, so that raising the limit helps. */
    private Throwable withOverflow(Throwable thrown) {
        RuntimeException overflow = output.overflow();
        if (overflow != null && OutputLimit.exceededIn(thrown) == 0) {
            thrown.addSuppressed(overflow);
        }
        return thrown;
    }
}
