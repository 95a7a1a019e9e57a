package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.node.VariantFault.Kind;
import io.dsfm.maelstrom.workload.store.ReplyCodec;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.Status;
import io.dsfm.maelstrom.workload.store.Step;
import io.dsfm.maelstrom.workload.store.StepCodec;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives a variant of the store a bug, a delay, or both. The bug strikes in recurring ranges of sequences, so a replay repeats it, and
 * a rebuilt instance is right for a while. The variant is reduced to a plain {@link StateMachine}.
 */
record FaultyVariant(StateMachineProvider provider, Kind kind, boolean isSlow) implements ForwardingProvider {

    private static final int PERIOD_INPUTS = 60;
    private static final int CORRECT_INPUTS = 40;
    private static final long DELAY_NANOS = 2_000_000;
    /** JSON that no client writes. */
    private static final byte[] WRONG_VALUE = {'-', '1'};

    @Override
    public StateMachine create() {
        return new Machine(provider.create());
    }

    private static Step withWrongValue(Step step) {
        if (step instanceof Step.Put) {
            return new Step.Put(step.key(), WRONG_VALUE);
        }
        return step instanceof Step.Append ? new Step.Append(step.key(), WRONG_VALUE) : step;
    }

    private static byte[] withWrongValues(byte[] answer) {
        ReplyCodec.Reply reply = ReplyCodec.decode(answer);
        return reply.status() != Status.OK
                ? answer
                : ReplyCodec.encode(reply.results().stream()
                        .map(each -> each instanceof Result.Value || each instanceof Result.Absent
                                ? new Result.Value(WRONG_VALUE)
                                : each)
                        .toList());
    }

    private final class Machine extends ForwardingMachine {

        private long sequence;

        Machine(StateMachine machine) {
            super(machine);
        }

        /** Every other range spares the inputs, or a wrong output would stop the instance before it could answer a query. */
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            sequence = context.sequence();
            boolean isSpared = kind != Kind.STATE && sequence / PERIOD_INPUTS % 2 == 0;
            delay();
            switch (isSpared ? Kind.NONE : activeFault()) {
                case NONE -> super.execute(context, input, outputs);
                case REPLY -> super.execute(context, input, new Denying(outputs));
                case STATE -> super.execute(context, corrupt(input), outputs);
                case EXCEPTION -> throw injected();
            }
        }

        private static ByteBuffer corrupt(ByteBuffer input) {
            return StepCodec.decodeInput(input.duplicate())
                    .map(steps -> StepCodec.encode(
                            steps.stream().map(FaultyVariant::withWrongValue).toList()))
                    .map(ByteBuffer::wrap)
                    .orElse(input);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            delay();
            return switch (activeFault()) {
                case NONE, STATE -> super.query(query);
                case REPLY -> withWrongValues(super.query(query));
                case EXCEPTION -> throw injected();
            };
        }

        private Kind activeFault() {
            return sequence % PERIOD_INPUTS < CORRECT_INPUTS ? Kind.NONE : kind;
        }

        private IllegalStateException injected() {
            return new IllegalStateException("injected fault: sequence=" + sequence);
        }

        private void delay() {
            if (isSlow) {
                LockSupport.parkNanos(DELAY_NANOS);
            }
        }
    }

    /** Replies that the input had no effect. */
    private record Denying(Outputs outputs) implements Outputs {

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            outputs.reply(ReplyCodec.refusal(Status.MISMATCH));
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            outputs.event(type, bytes, offset, length);
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            outputs.scheduleTimer(timerId, deadlineNanos);
        }

        @Override
        public int remainingBytes() {
            return outputs.remainingBytes();
        }

        @Override
        public void cancelTimer(long timerId) {
            outputs.cancelTimer(timerId);
        }
    }
}
