package io.dsfm.ratis.application.version;

import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.core.base.replica.OutputReader;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import io.dsfm.statemachine.internal.EventCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes an output into its reply, events and timer changes. */
public final class OutputParts {

    private OutputParts() {}

    public static Given read(byte[] output) {
        return read(output, Output.NO_CALLS);
    }

    /** Also attaches the description of the calls that the input has sent. */
    public static Given read(byte[] output, byte[] sentCalls) {
        OutputReader reader = new OutputReader(output);
        byte[] reply = bytes(reader.reply());
        List<Event> events = new ArrayList<>(reader.eventCount());
        for (int i = 0; i < reader.eventCount(); i++) {
            reader.nextEvent((tag, body) -> events.add(event(tag, body, EventCodec.audience(tag, body))));
        }
        List<TimerChange> timers = new ArrayList<>();
        reader.timers(new Output.Timers() {
            @Override
            public void schedule(long timerId, long deadlineNanos) {
                timers.add(new TimerChange(timerId, true, deadlineNanos));
            }

            @Override
            public void cancel(long timerId) {
                timers.add(new TimerChange(timerId, false, 0));
            }
        });
        return new Given(reply, events, timers, sentCalls);
    }

    /** Returns what the sender of the input receives: the reply, and its events without their audiences. */
    public static Given readForSender(byte[] output) {
        OutputReader reader = new OutputReader(output);
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < reader.eventCount(); i++) {
            reader.nextEvent((tag, body) -> {
                if (EventCodec.isShownToSender(tag)) {
                    events.add(event(tag, body, null));
                }
            });
        }
        return new Given(bytes(reader.reply()), events, List.of());
    }

    private static Event event(int tag, ByteBuffer body, @Nullable Audience audience) {
        return new Event(EventCodec.type(tag), bytes(EventCodec.payload(tag, body)), audience);
    }

    static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
