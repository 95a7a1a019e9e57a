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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delegates to a first state machine and mirrors every input to a second one. The second machine's outputs and
 * exceptions are visible only through {@link #last}.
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
    private @Nullable Execution last;

    /** Whether the last timer was a step of the first machine's background work, which is not mirrored. */
    private boolean wasStep;

    /**
     * The second machine's execution of an input.
     *
     * @param input the payload; null for a timer
     * @param output the encoded output; null if the machine threw
     * @param thrown the exception, or the cause of a fallback output; otherwise null
     */
    record Execution(
            String caller,
            @Nullable ByteBuffer input,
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
    }

    @Nullable
    StateMachine second() {
        return second;
    }

    /** Returns the second machine's execution of the last input, or null if it did not execute it. */
    @Nullable
    Execution last() {
        return last;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        ByteBuffer copy = input.slice();
        first.execute(context, input, outputs);
        limitOutputAs(outputs);
        last = mirror(context, copy, machine -> machine.execute(forSecond(context), copy.slice(), output));
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        wasStep = isStep(timerId);
        first.onTimer(context, timerId, outputs);
        limitOutputAs(outputs);
        last = wasStep ? null : mirror(null, null, machine -> machine.onTimer(forSecond(context), timerId, output));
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

    private @Nullable Execution mirror(
            @Nullable InputContext sender, @Nullable ByteBuffer input, Consumer<StateMachine> call) {
        if (second == null) {
            return null;
        }
        String caller = sender == null ? "" : sender.caller();
        if (sender == null) {
            output.begin(false);
        } else {
            output.begin(sender);
        }
        try {
            call.accept(second);
            return new Execution(caller, input, output.end(), output.sentCalls(), output.failure());
        } catch (Throwable e) {
            return new Execution(caller, input, null, Output.NO_CALLS, e);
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
        mirror(null, null, machine -> machine.onHistoryLost(idFloor));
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
