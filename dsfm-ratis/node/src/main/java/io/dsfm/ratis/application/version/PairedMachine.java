package io.dsfm.ratis.application.version;

import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Delegates to a first state machine, and repeats its last call on a second one when asked to. The second machine's outputs
 * and exceptions are visible only through {@link #mirror}.
 *
 * <p>Threading: one thread.
 */
final class PairedMachine implements StateMachine {

    private final StateMachine first;
    private final int secondVersion;
    /** What the second version declares. */
    private final int declaredBytes;
    /** Replaced together with the second machine, since an abandoned machine may still write to it. */
    private Output output;

    private @Nullable StateMachine second;
    /** The first machine's last call, if the second one is to repeat it. */
    private @Nullable Call last;

    /** What the second machine threw in {@link #onHistoryLost}. It counts against the next call. */
    private @Nullable Throwable eraFailure;

    /** Whether the last timer was a step of the first machine's background work, which is not mirrored. */
    private boolean wasStep;

    /** A call of the first machine, with a null input for a timer. */
    record Call(InputContext context, @Nullable ByteBuffer input, long timerId) {}

    /**
     * The second machine's execution of a call.
     *
     * @param output the encoded output; null if the machine threw
     * @param thrown the exception, or the cause of a fallback output; otherwise null
     */
    record Execution(
            byte @Nullable [] output,
            byte[] sentCalls,
            @Nullable Throwable thrown) {}

    PairedMachine(StateMachine first, int secondVersion, int declaredBytes) {
        this.secondVersion = secondVersion;
        this.first = first;
        this.declaredBytes = declaredBytes;
        this.output = newOutput();
    }

    /** Background work, which the log does not have, may use all the room there is. */
    private static Output newOutput() {
        return new Output(OutputLimit.BYTES_MAX, Output.Timers.IGNORED);
    }

    /** Gives the second machine the limit that it would have in place of the first. */
    private void limitOutputAs(Outputs outputs) {
        if (outputs instanceof Output own) {
            output.limit(own.limit().declaring(declaredBytes));
        }
    }

    /** Returns the machine whose outputs are authoritative. */
    StateMachine first() {
        return first;
    }

    /** Sets the machine to mirror inputs to, or null for none. */
    void second(@Nullable StateMachine machine) {
        second = machine;
        output = newOutput();
        last = null;
        eraFailure = null;
    }

    @Nullable
    StateMachine second() {
        return second;
    }

    /** Returns the first machine's last call, or null if the second one does not take part in it. */
    @Nullable
    Call last() {
        return last;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        ByteBuffer copy = input.slice();
        first.execute(context, input, outputs);
        limitOutputAs(outputs);
        last = second == null ? null : new Call(forSecond(context), copy, 0);
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        wasStep = isStep(timerId);
        first.onTimer(context, timerId, outputs);
        limitOutputAs(outputs);
        last = second == null || wasStep ? null : new Call(forSecond(context), null, timerId);
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        MachineInternals.of(first).failInput(context, input, outputs);
        last = null; // there is nothing to compare, and the second machine might hang
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public void failTimer(InputContext context, long timerId, Outputs outputs) {
        wasStep = isStep(timerId);
        MachineInternals.of(first).failTimer(context, timerId, outputs);
        last = null;
    }

    private boolean isStep(long timerId) {
        return timerId == BACKGROUND_TIMER_ID && first.hasBackgroundWork();
    }

    boolean wasStep() {
        return wasStep;
    }

    /** The log has no steps for the second machine, so it takes them all before it is compared. */
    void finishBackgroundWork(StateMachine machine, InputContext context) {
        while (machine.hasBackgroundWork()) {
            output.begin(false);
            machine.onTimer(forSecond(context), BACKGROUND_TIMER_ID, output);
        }
    }

    private InputContext forSecond(InputContext context) {
        return new CopiedContext(
                context.index(),
                context.sequence(),
                context.timestampNanos(),
                context.clientId(),
                context.caller(),
                context.isReplay(),
                secondVersion);
    }

    /** Repeats the {@link #last} call on the second machine. */
    Execution mirror(Call call) {
        StateMachine machine = Objects.requireNonNull(second);
        ByteBuffer input = call.input();
        if (eraFailure != null) {
            return new Execution(null, Output.NO_CALLS, eraFailure);
        }
        try {
            if (input == null) {
                output.begin(false);
                machine.onTimer(call.context(), call.timerId(), output);
            } else {
                output.begin(call.context());
                machine.execute(call.context(), input.slice(), output);
            }
            return new Execution(output.end(), output.sentCalls(), output.failure());
        } catch (Throwable e) {
            return new Execution(null, Output.NO_CALLS, e);
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return first.query(query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        first.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        first.restoreSnapshot(in);
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        first.restoreSnapshot(specificationVersion, in);
    }

    @Override
    public void onHistoryLost(long idFloor) {
        first.onHistoryLost(idFloor);
        try {
            if (second != null) {
                second.onHistoryLost(idFloor);
            }
        } catch (Throwable e) {
            eraFailure = e;
        }
    }

    @Override
    public boolean hasBackgroundWork() {
        return first.hasBackgroundWork();
    }

    @Override
    public long digest() {
        return first.digest();
    }
}
