package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.jar.OlderBudgets;
import io.dsfm.ratis.application.version.CallTimer;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.core.Output;
import io.dsfm.ratis.stored.replay.HistoryReplay;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.ratis.stored.tables.StoreTap;
import io.dsfm.ratis.stored.tables.TakenIds;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A machine of the fixed build, which executes each input with the ids that the group's build took for it.
 *
 * <p>Threading: the replay's thread.
 */
final class FixedMachine implements AutoCloseable {

    /**
     * An input with all that determines its execution, besides the state.
     *
     * @param original what the group's build did
     * @param lastExtraId the highest extra id of earlier calls
     */
    record Call(InputContext context, ReplayedInput input, Execution original, long lastExtraId) {}

    final StateMachine machine;
    private final Output output = new Output(HistoryReplay.OUTPUT_BYTES_MAX, Output.Timers.IGNORED);
    private final CallTimer timer = new CallTimer();
    private final TextFormat format;
    private volatile long executions;
    private long rollbackPoint;
    private Optional<String> exceededLimit = Optional.empty();

    FixedMachine(StateMachineProvider build, int version) {
        machine = timer.watch(build, Builds.at(version, build, build.create()));
        format = OutputText.format(build);
        timer.start(() -> executions);
    }

    /** Executes a call of a low-level state machine. */
    Execution execute(Call call) {
        return new Execution(run(call), Map.of(), Map.of(), TakenIds.NEITHER);
    }

    /** Executes a call of a service, whose store is behind {@code tap}, and whose tables {@code rows} describes. */
    IdMatcher.Match execute(Call call, StoreTap tap, LiveRows rows, UnusedIds unused) {
        Revertible revertible = (Revertible) machine;
        revertible.mark(++rollbackPoint);
        revertible.forgetBefore(rollbackPoint);
        Function<IdPlan, Execution> attempt = plan -> {
            undo();
            tap.start(plan.choices(call.lastExtraId()));
            byte[] encoded = run(call);
            return Execution.of(encoded, tap.stop(), rows::isCompared);
        };
        return new IdMatcher(call.original(), unused, attempt, rows, format).match();
    }

    /** Rolls back a service's last call. */
    void undo() {
        ((Revertible) machine).revertTo(rollbackPoint);
    }

    /** Describes the limit that failed the last call, if one did. */
    Optional<String> exceededLimit() {
        return exceededLimit;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private byte[] run(Call call) {
        ReplayedInput input = call.input();
        executions++;
        output.begin(!input.isTimer());
        try {
            if (input.isTimer()) {
                machine.onTimer(call.context(), input.number(), output);
            } else {
                machine.execute(call.context(), ByteBuffer.wrap(input.bytes()).asReadOnlyBuffer(), output);
            }
            Throwable aborted = output.aborted();
            if (aborted != null && input.number() != StateMachine.BACKGROUND_TIMER_ID) {
                fail(call.context(), input);
            }
            byte[] encoded = output.end();
            exceededLimit = aborted != null
                    ? Optional.of(String.valueOf(aborted.getMessage()))
                    : Optional.ofNullable(output.failure()).flatMap(OlderBudgets::describe);
            return encoded;
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            throw new ReplayException(
                    Kind.STATE_MACHINE,
                    "the fixed build threw at sequence " + call.context().sequence() + ": " + e
                            + LimitFailures.advice(e),
                    e);
        }
    }

    /** Does what a group would do with a call that exceeds a limit. */
    private void fail(InputContext context, ReplayedInput input) {
        output.begin(!input.isTimer());
        if (input.isTimer()) {
            machine.failTimer(context, input.number(), output);
        } else {
            machine.failInput(context, ByteBuffer.wrap(input.bytes()).asReadOnlyBuffer(), output);
        }
    }

    @Override
    public void close() {
        timer.close();
        Machines.close(machine);
    }
}
