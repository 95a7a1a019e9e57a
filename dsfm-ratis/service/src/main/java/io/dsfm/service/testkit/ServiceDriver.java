package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.guard.Aborted;
import io.dsfm.service.runtime.ServiceMachine;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.testkit.InputSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Does for one machine what a node does: it numbers the inputs, and keeps the log time and the timers.
 *
 * <p>Failure: a handler's unexpected exception, or the reason for an abort, becomes the cause of an
 * {@link AssertionError}. The driver stays usable.
 */
final class ServiceDriver implements AutoCloseable {

    private record Emitted(Message message, @Nullable Audience audience) {}

    private record Timer(long deadlineNanos, long id) {}

    private record Input(
            long index, long sequence, long timestampNanos, long clientId, String caller, int activeVersion)
            implements InputContext {}

    /** Unlike any id that a test is likely to set. */
    private static final long LEADER_CLIENT_ID = Long.MAX_VALUE;

    private final Map<Long, Timer> timersById = new HashMap<>();
    private final TreeSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::deadlineNanos).thenComparingLong(Timer::id));
    private final List<Emitted> events = new ArrayList<>();
    private ServiceProvider provider;
    private GeneratedTypes types;
    private ServiceMachine machine;
    private long sequence;
    private long nowNanos = InputSource.START_NANOS;

    ServiceDriver(ServiceProvider provider) {
        this.provider = provider;
        this.types = new GeneratedTypes(provider.hostedClass().getClassLoader());
        this.machine = provider.create();
    }

    ServiceProvider provider() {
        return provider;
    }

    ServiceMachine machine() {
        return machine;
    }

    long nowNanos() {
        return nowNanos;
    }

    /** The events since {@link #clearEvents}. */
    List<Message> events() {
        return events.stream().map(Emitted::message).toList();
    }

    List<Message> eventsFor(Recipient recipient) {
        return events.stream()
                .filter(event -> event.audience() != null && event.audience().includes(recipient))
                .map(Emitted::message)
                .toList();
    }

    void clearEvents() {
        events.clear();
    }

    int timerCount() {
        return timers.size();
    }

    /** The earliest deadline, or {@link Long#MAX_VALUE} if there is no timer. */
    long nextDeadlineNanos() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.first().deadlineNanos();
    }

    Message parse(Descriptor type, byte[] bytes) {
        return GeneratedTypes.parse(types.prototype(type), bytes);
    }

    Reply call(MethodDescriptor method, byte[] bytes, long clientId, String caller) {
        ByteBuffer input = ByteBuffer.wrap(bytes).asReadOnlyBuffer();
        Output output = new Output();
        if (Schema.isQuery(method)) {
            output.reply(machine.query(caller, input, output::markFailed));
        } else {
            machine.execute(next(clientId, caller), input, output);
        }
        output.throwIfFailed(method.getName());
        return Reply.decode(ByteBuffer.wrap(output.reply));
    }

    /** Executes an input of {@code calls.proto}. */
    Reply submitAsLeader(byte[] bytes) {
        Input input = next(LEADER_CLIENT_ID, "");
        Output output = new Output();
        machine.execute(input, ByteBuffer.wrap(bytes), output);
        if (output.failure instanceof Aborted) {
            machine.failInput(input, ByteBuffer.wrap(bytes), output); // as a group would
        }
        if (output.failure != null) {
            output.throwIfFailed(provider.textFormat().formatInput(ByteBuffer.wrap(bytes)));
        }
        return Reply.decode(ByteBuffer.wrap(output.reply));
    }

    /** Answers a query of {@code calls.proto}. */
    Reply queryAsLeader(byte[] bytes) {
        return Reply.decode(ByteBuffer.wrap(machine.query(ByteBuffer.wrap(bytes))));
    }

    void deliver(DeliveryStep step, long clientId) {
        Output output = new Output();
        step.execute(machine, provider.application(), next(clientId, ""), output);
        output.throwIfFailed("a sent call or its reply");
    }

    void finishBackgroundWork() {
        while (machine.hasBackgroundWork()) {
            Output step = new Output();
            machine.onTimer(next(InputContext.NO_CLIENT, ""), ServiceMachine.BACKGROUND_TIMER_ID, step);
            step.throwIfFailed("an index");
        }
    }

    /** Fires the earliest timer at its deadline, unless that is after {@code endNanos}. Returns whether it did. */
    boolean tryFire(long endNanos) {
        finishBackgroundWork();
        if (timers.isEmpty() || nextDeadlineNanos() > endNanos) {
            return false;
        }
        Timer timer = timers.first();
        Output output = new Output();
        output.cancelTimer(timer.id());
        moveTo(timer.deadlineNanos());
        Input input = next(InputContext.NO_CLIENT, "");
        machine.onTimer(input, timer.id(), output);
        if (output.failure instanceof Aborted) {
            machine.failTimer(input, timer.id(), output); // as a group would
        }
        output.throwIfFailed("timer " + timer.id());
        return true;
    }

    /** Sets the log time, unless it is already later. */
    void moveTo(long timeNanos) {
        nowNanos = Math.max(nowNanos, timeNanos);
    }

    /** Continues with a new machine, restored from a snapshot. If that fails, the old machine stays. */
    void replace(ServiceProvider next) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.writeSnapshot(snapshot);
        ServiceMachine restored = next.create();
        ServiceMachine unneeded = restored;
        try {
            restored.restoreSnapshot(provider.specificationVersion(), new ByteArrayInputStream(snapshot.toByteArray()));
            unneeded = machine;
        } finally {
            unneeded.close();
        }
        machine = restored;
        provider = next;
        types = new GeneratedTypes(next.hostedClass().getClassLoader());
    }

    @Override
    public void close() {
        machine.close();
    }

    private Input next(long clientId, String caller) {
        sequence++;
        return new Input(sequence, sequence, nowNanos, clientId, caller, provider.specificationVersion());
    }

    private final class Output implements Outputs {

        private byte[] reply = {};
        private @Nullable Throwable failure;

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            reply = Arrays.copyOfRange(bytes, offset, offset + length);
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            event(null, type, bytes, offset, length);
        }

        @Override
        public void event(@Nullable Audience audience, int type, byte[] bytes, int offset, int length) {
            Envelope event = Envelope.decode(ByteBuffer.wrap(bytes, offset, length));
            Descriptor declared = provider.model().message(event.name());
            events.add(new Emitted(parse(Objects.requireNonNull(declared, event.name()), event.body()), audience));
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            cancelTimer(timerId);
            Timer timer = new Timer(deadlineNanos, timerId);
            timersById.put(timerId, timer);
            timers.add(timer);
        }

        @Override
        public void cancelTimer(long timerId) {
            Timer timer = timersById.remove(timerId);
            if (timer != null) {
                timers.remove(timer);
            }
        }

        @Override
        public void markFailed(Throwable cause) {
            failure = cause;
        }

        @Override
        public void markAborted(Throwable cause) {
            failure = cause;
        }

        void throwIfFailed(String handler) {
            if (failure instanceof Aborted) {
                throw new AssertionError(
                        "the handler of " + handler + " was aborted: " + failure.getMessage(), failure);
            }
            if (failure != null) {
                throw new AssertionError("the handler of " + handler + " threw " + failure, failure);
            }
        }
    }
}
