package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.jar.OlderBudgets;
import io.dsfm.ratis.application.version.CallTimer;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.replica.SideExecutor;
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
    private final SideExecutor executor;
    private final CallTimer timer = new CallTimer();
    private final TextFormat format;
    private volatile long executions;
    private long rollbackPoint;

    /** Creates a machine in its initial state. Its timers are in {@code executor}, which may outlive it. */
    FixedMachine(StateMachineProvider build, int version, SideExecutor executor) {
        this.executor = executor;
        machine = timer.watch(build, Builds.at(version, build, build.create()));
        format = OutputText.format(build);
        timer.start(() -> executions);
    }

    /** Executes a call of a low-level state machine. */
    Execution execute(Call call) {
        return new Execution(run(call), executor.sentCalls(), Map.of(), Map.of(), TakenIds.NEITHER);
    }

    /** Executes a call of a service, whose store is behind {@code tap}, and whose tables {@code rows} describes. */
    IdMatcher.Match execute(Call call, StoreTap tap, LiveRows rows, UnusedIds unused) {
        Revertible revertible = (Revertible) machine;
        rollbackPoint++;
        revertible.mark(rollbackPoint);
        revertible.forgetBefore(rollbackPoint);
        executor.markTimers();
        Function<IdPlan, Execution> attempt = plan -> {
            undo();
            tap.start(plan.choices(call.lastExtraId()));
            byte[] encoded = run(call);
            return Execution.of(encoded, executor.sentCalls(), tap.stop(), rows::isCompared);
        };
        return new IdMatcher(call.original(), unused, attempt, rows::text, format).match(tap.sequences());
    }

    /** Rolls back a service's last call. */
    void undo() {
        ((Revertible) machine).revertTo(rollbackPoint);
        executor.revertTimers();
    }

    /** Describes the limit that failed the last call, if one did. */
    Optional<String> exceededLimit() {
        Throwable aborted = executor.aborted();
        if (aborted != null) {
            return Optional.of(String.valueOf(aborted.getMessage()));
        }
        return Optional.ofNullable(executor.failure()).flatMap(OlderBudgets::describe);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private byte[] run(Call call) {
        ReplayedInput input = call.input();
        executions++;
        try {
            return input.isTimer()
                    ? executor.fire(machine, call.context(), input.number())
                    : executor.execute(machine, call.context(), input.bytes());
        } catch (ExecutionException e) {
            throw threw(call, e.getCause());
        } catch (RuntimeException | OutOfMemoryError e) {
            throw threw(call, e);
        }
    }

    private static ReplayException threw(Call call, Throwable thrown) {
        boolean isExhaustion = thrown instanceof OutOfMemoryError || thrown instanceof StackOverflowError;
        if (thrown instanceof Error error && !isExhaustion) {
            throw error; // such as a class that the jar lacks, which is reported as a usage error
        }
        return new ReplayException(
                Kind.STATE_MACHINE,
                "the fixed build threw at sequence " + call.context().sequence() + ": " + thrown
                        + LimitFailures.advice(thrown),
                thrown);
    }

    @Override
    public void close() {
        timer.close();
        Machines.close(machine);
    }
}
