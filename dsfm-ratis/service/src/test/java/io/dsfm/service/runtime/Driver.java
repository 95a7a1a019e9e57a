package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Calls a machine through the SPI alone, as a node does, so the machine may come from another class loader. */
final class Driver implements AutoCloseable {

    static final long NOW_NANOS = 1_700_000_000_000_000_123L;
    static final long CLIENT_ID = 7;

    /** What one input produced. */
    static final class Output implements Outputs {
        final List<Envelope> events = new ArrayList<>();
        final List<Integer> eventTypes = new ArrayList<>();
        final List<String> timers = new ArrayList<>();
        /** As a node counts it. */
        int sizeBytes;

        @Nullable
        Throwable failure;

        @Nullable
        Throwable abort;

        private @Nullable Reply reply;

        Reply reply() {
            return Objects.requireNonNull(reply, "no reply");
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            if (reply != null) {
                throw new IllegalStateException("a second reply");
            }
            reply = Reply.decode(ByteBuffer.wrap(bytes, offset, length));
            sizeBytes += length;
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            events.add(Envelope.decode(ByteBuffer.wrap(Arrays.copyOfRange(bytes, offset, offset + length))));
            eventTypes.add(type);
            sizeBytes += 8 + length;
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            timers.add("schedule " + timerId + " at " + deadlineNanos);
            sizeBytes += 17;
        }

        @Override
        public void cancelTimer(long timerId) {
            timers.add("cancel " + timerId);
            sizeBytes += 9;
        }

        @Override
        public void markFailed(Throwable cause) {
            failure = cause;
        }

        @Override
        public void markAborted(Throwable cause) {
            abort = cause;
        }
    }

    private record Input(long index, long sequence, long timestampNanos, long clientId, boolean isReplay)
            implements InputContext {}

    final StateMachine machine;
    long sequence;
    long nowNanos = NOW_NANOS;
    boolean isReplay;

    Driver(StateMachine machine) {
        this.machine = machine;
    }

    static Driver of(Class<?> service, String engine) {
        return new Driver(Services.variant(service, engine).create());
    }

    static byte[] encode(String method, Message request) {
        return new Envelope(method, request.toByteArray()).encode();
    }

    Output submit(String method, Message request) {
        return submit(encode(method, request));
    }

    Output submit(byte[] input) {
        Output output = new Output();
        machine.execute(next(CLIENT_ID), ByteBuffer.wrap(input).asReadOnlyBuffer(), output);
        return output;
    }

    Output fire(long timerId) {
        Output output = new Output();
        machine.onTimer(next(InputContext.NO_CLIENT), timerId, output);
        return output;
    }

    Output failInput(String method, Message request) {
        return failInput(encode(method, request));
    }

    Output failInput(byte[] input) {
        Output output = new Output();
        MachineInternals.of(machine).failInput(next(CLIENT_ID), ByteBuffer.wrap(input), output);
        return output;
    }

    Output failTimer(long timerId) {
        Output output = new Output();
        MachineInternals.of(machine).failTimer(next(InputContext.NO_CLIENT), timerId, output);
        return output;
    }

    Reply query(String method, Message request) {
        return Reply.decode(ByteBuffer.wrap(machine.query(ByteBuffer.wrap(encode(method, request)))));
    }

    long digest() {
        return machine.digest();
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.writeSnapshot(out);
        return out.toByteArray();
    }

    static byte[] write(Freezable.View view) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            view.writeSnapshot(out);
        } finally {
            view.release();
        }
        return out.toByteArray();
    }

    void restore(byte[] snapshot) throws IOException {
        machine.restoreSnapshot(new ByteArrayInputStream(snapshot));
    }

    void restore(int version, byte[] snapshot) throws IOException {
        machine.restoreSnapshot(version, new ByteArrayInputStream(snapshot));
    }

    Freezable.View freeze() {
        return ((Freezable) machine).freeze();
    }

    Revertible revertible() {
        return (Revertible) machine;
    }

    Transferable.Takeover plan(int version, Driver from) throws IOException {
        return ((Transferable) machine).plan(version, ((Transferable) from.machine).state());
    }

    void takeOver(int version, Driver from) throws IOException {
        ((Transferable) machine).takeOver(version, ((Transferable) from.machine).state());
    }

    @Override
    public void close() {
        try {
            ((AutoCloseable) machine).close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private InputContext next(long clientId) {
        sequence++;
        return new Input(sequence, sequence, nowNanos, clientId, isReplay);
    }
}
