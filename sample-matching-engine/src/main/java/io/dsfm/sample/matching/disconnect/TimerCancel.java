package io.dsfm.sample.matching.disconnect;

import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;

/** Runs a mass cancel in a trader's name from a timer. It passes on all outputs except the reply, which a timer must not have. */
final class TimerCancel implements Outputs {

    private record Context(
            long index, long sequence, long timestampNanos, long clientId, String caller, int activeVersion)
            implements InputContext {}

    private final Outputs outputs;
    private boolean hasMoreOrders;

    private TimerCancel(Outputs outputs) {
        this.outputs = outputs;
    }

    /** Returns whether the trader has more orders than one input may cancel, which happens only in version 3. */
    static boolean execute(StateMachine engine, Watch watch, InputContext timer, int version, Outputs outputs) {
        Context context = new Context(
                timer.index(), timer.sequence(), timer.timestampNanos(), watch.clientId(), watch.caller(), version);
        TimerCancel cancel = new TimerCancel(outputs);
        engine.execute(
                context, ByteBuffer.wrap(new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL).encode()), cancel);
        return cancel.hasMoreOrders;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        hasMoreOrders = Reply.decode(ByteBuffer.wrap(bytes, offset, length)).restingLots() > 0;
    }

    @Override
    public void event(int type, byte[] bytes, int offset, int length) {
        outputs.event(type, bytes, offset, length);
    }

    @Override
    public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
        outputs.event(audience, type, bytes, offset, length);
    }

    @Override
    public int remainingBytes() {
        return outputs.remainingBytes();
    }

    @Override
    public void scheduleTimer(long timerId, long deadlineNanos) {
        outputs.scheduleTimer(timerId, deadlineNanos);
    }

    @Override
    public void cancelTimer(long timerId) {
        outputs.cancelTimer(timerId);
    }
}
