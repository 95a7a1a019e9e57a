package io.dsfm.ratis.replay;

import io.dsfm.ratis.core.CopiedContext;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Output;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.TimerTable;
import io.dsfm.ratis.core.TimerTable.Timer;
import io.dsfm.ratis.jar.OlderBudgets;
import io.dsfm.ratis.node.backup.LimitFailures;
import io.dsfm.ratis.node.tables.LiveRows;
import io.dsfm.ratis.node.upgrade.version.Builds;
import io.dsfm.ratis.node.upgrade.version.CallTimer;
import io.dsfm.ratis.node.upgrade.version.Machines;
import io.dsfm.ratis.node.upgrade.version.StateTransfer;
import io.dsfm.ratis.replay.ReplayException.Kind;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a replay's state machine on another build. It executes the same inputs with their original sequences and
 * times, but has its own timers.
 *
 * <p>Threading: the replay's thread.
 */
public final class Fork implements AutoCloseable {
    /** Time must pass between timers, or one that schedules itself without a delay would fire forever. */
    private static final long TIMER_NANOS = 10_000;

    private final TimerTable timers = new TimerTable();
    private final Output output = new Output(HistoryReplay.OUTPUT_BYTES_MAX, timers);
    private final Consumer<String> warnings;
    private final CallTimer timer = new CallTimer();
    private @Nullable StateMachine machine;
    private StateMachineProvider build;
    private Replica actual;
    private LiveRows rows;
    private int version;
    private long nowNanos;
    private boolean mayHaveWork;
    private long calls;

    /** Creates a fork, which warns of each call that a limit fails. */
    public Fork(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Starts while the replica is about to execute a migration or an input, such as a timer that it has already removed. */
    public void start(Replica replica, Timer next) {
        actual = replica;
        version = actual.version();
        timer.start(() -> calls);
        long[] pending = actual.timers(Long.MIN_VALUE, Long.MIN_VALUE, Integer.MAX_VALUE);
        for (int i = 0; i < pending.length; i += 2) {
            timers.schedule(pending[i + 1], pending[i]);
        }
        if (!next.equals(TimerTable.NONE)) {
            timers.schedule(next.timerId(), next.deadlineNanos());
        }
    }

    /** Continues with a build, which migrates the state if it has another version. Returns whether that is a change. */
    public boolean use(StateMachineProvider next, int nextVersion) {
        if (next.equals(build) && nextVersion == version) {
            return false;
        }
        StateMachine before = machine;
        machine = timer.watch(next, Builds.at(nextVersion, next, next.create()));
        try {
            Builds.requireContinues(next, version, nextVersion);
            StateTransfer.run(before == null ? actual.machine() : before, version, next, machine, nextVersion);
        } catch (IOException e) {
            String what = "version " + nextVersion + " rejects the state at sequence " + actual.sequence();
            throw new ReplayException(Kind.NOT_FOUND, what + ": " + e.getMessage(), e);
        } finally {
            Machines.close(before);
        }
        build = next;
        version = nextVersion;
        rows = LiveRows.of(null, machine, build);
        mayHaveWork = true;
        return true;
    }

    /** Reaches the replica's time, firing the due timers that the group lacks because they precede its next one. */
    public void advance(Timer next, BiConsumer<Long, byte[]> outputs) {
        actual.announceEra(machine);
        if (mayHaveWork && !actual.machine().hasBackgroundWork()) { // the log has no more steps
            while (machine.hasBackgroundWork()) {
                step();
            }
            mayHaveWork = false;
        }
        while (timers.first().deadlineNanos() < next.deadlineNanos()) {
            long dueNanos = Math.max(timers.first().deadlineNanos(), nowNanos + TIMER_NANOS);
            if (dueNanos > actual.timestampNanos()) {
                return;
            }
            long id = timers.pollDue(dueNanos).timerId();
            outputs.accept(id, call(ReplayedInput.timer(id), dueNanos));
        }
    }

    /**
     * Executes what the replica has just executed. Timers are matched by deadline, since one extra timer shifts all ids.
     *
     * @param next the replica's earliest timer before this input
     * @return the output, or null if there is no such input here
     */
    public byte @Nullable [] mirror(ReplayedInput input, Outcome outcome, Timer next) {
        if (!input.isTimer()) {
            return outcome.isNewResult() ? call(input, actual.timestampNanos()) : null;
        }
        if (input.number() != next.timerId()) {
            return outcome.isNewResult() && machine.hasBackgroundWork() ? step() : null;
        }
        Timer own = timers.pollDue(next.deadlineNanos());
        return own != null && outcome.isNewResult()
                ? call(ReplayedInput.timer(own.timerId()), actual.timestampNanos())
                : null;
    }

    private byte[] step() {
        return call(ReplayedInput.timer(StateMachine.BACKGROUND_TIMER_ID), actual.timestampNanos());
    }

    private byte[] call(ReplayedInput input, long timestampNanos) {
        nowNanos = timestampNanos;
        var context = new CopiedContext(
                actual.lastIndex(), actual.sequence(), nowNanos, input.clientId(), input.caller(), true, version);
        calls++;
        output.begin(!input.isTimer());
        try {
            if (input.isTimer()) {
                rows.beforeTimer();
                machine.onTimer(context, input.number(), output);
            } else {
                machine.execute(context, ByteBuffer.wrap(input.bytes()).asReadOnlyBuffer(), output);
            }
            if (output.aborted() != null && input.number() != StateMachine.BACKGROUND_TIMER_ID) {
                fail(context, input, output.aborted());
            }
            byte[] encoded = output.end();
            Optional.ofNullable(output.failure())
                    .flatMap(OlderBudgets::describe)
                    .ifPresent(overrun -> warnings.accept("warning: a limit failed the call with sequence "
                            + actual.sequence() + " in the fixed build: " + overrun));
            return encoded;
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            throw new ReplayException(
                    Kind.STATE_MACHINE,
                    "the fixed build threw at sequence " + actual.sequence() + ": " + e + LimitFailures.advice(e),
                    e);
        }
    }

    /** Does what a group would do with a call that exceeds a limit. */
    private void fail(CopiedContext context, ReplayedInput input, Throwable aborted) {
        warnings.accept("warning: a limit failed the call with sequence " + actual.sequence() + " in the fixed build: "
                + aborted.getMessage());
        output.begin(!input.isTimer());
        if (input.isTimer()) {
            machine.failTimer(context, input.number(), output);
        } else {
            machine.failInput(context, ByteBuffer.wrap(input.bytes()).asReadOnlyBuffer(), output);
        }
    }

    /** Returns null before the first {@link #use}. */
    public StateMachineProvider build() {
        return build;
    }

    public LiveRows rows() {
        return rows;
    }

    @Override
    public void close() {
        timer.close();
        Machines.close(machine);
    }
}
