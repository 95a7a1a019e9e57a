package io.dsfm.sample.matching.orderentry;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Outputs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Passes the books' events and timers on, and keeps a copy of the events about named traders' orders. */
final class EventTap implements Outputs {

    record Owned(String caller, int type, byte[] payload) {}

    final List<Owned> events = new ArrayList<>();

    /** The books' reply, which is not passed on. */
    byte[] reply = {};

    private final Outputs outputs;

    EventTap(Outputs outputs) {
        this.outputs = outputs;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        reply = Arrays.copyOfRange(bytes, offset, offset + length);
    }

    @Override
    public void event(int type, byte[] bytes, int offset, int length) {
        outputs.event(type, bytes, offset, length);
    }

    @Override
    public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
        outputs.event(audience, type, bytes, offset, length);
        audience.recipients().forEach(owner -> keep(owner.caller(), type, bytes, offset, length));
    }

    @Override
    public void eventFor(String caller, long clientId, int type, byte[] bytes, int offset, int length) {
        outputs.eventFor(caller, clientId, type, bytes, offset, length);
        keep(caller, type, bytes, offset, length);
    }

    private void keep(String caller, int type, byte[] bytes, int offset, int length) {
        if (!caller.isEmpty() && OrderEvents.isAboutOrder(type)) {
            events.add(new Owned(caller, type, Arrays.copyOfRange(bytes, offset, offset + length)));
        }
    }

    @Override
    public void scheduleTimer(long timerId, long deadlineNanos) {
        outputs.scheduleTimer(timerId, deadlineNanos);
    }

    @Override
    public void cancelTimer(long timerId) {
        outputs.cancelTimer(timerId);
    }

    @Override
    public int remainingBytes() {
        return outputs.remainingBytes();
    }

    @Override
    public void markFailed(Throwable cause) {
        outputs.markFailed(cause);
    }
}
