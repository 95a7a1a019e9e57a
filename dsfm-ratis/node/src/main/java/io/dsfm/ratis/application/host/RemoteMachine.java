package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.host.HostRecorder.Measurement;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.core.base.replica.OutputReader;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.internal.CallRecorder;
import io.dsfm.statemachine.internal.EventCodec;
import io.dsfm.statemachine.internal.MeasuredService;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The node's proxy for a state machine in a host process. Inputs are pipelined: each is sent as soon as it is
 * announced, so the host executes one while the previous output is in transit.
 *
 * <p>Threading: the instance's thread.
 *
 * <p>Failure: {@link MachineLostException} if the host exits, times out or sends an unexpected response.
 */
class RemoteMachine implements PipelinedMachine {

    private final HostProcess process;
    private final Link link;
    private final Duration timeout;
    /** For operations on the whole state. */
    private final Duration stateTimeout;

    private final Message request = new Message();
    private final Message answer = new Message();
    private final ArrayDeque<Announced> unsent = new ArrayDeque<>();
    /** The number of inputs sent and not yet answered. */
    private int inFlight;

    private long nextSequence;
    /** The output limit that the host was last told, or null. */
    private @Nullable OutputLimit limit;
    /** Receives what the host has measured, if its machine is a service. */
    private @Nullable CallRecorder recorder;

    private record Announced(
            long index,
            long sequence,
            long timestampNanos,
            long clientId,
            String caller,
            byte[] bytes,
            int offset,
            int length,
            int flags) {}

    @FunctionalInterface
    private interface Exchange {
        void run() throws IOException;
    }

    /** Creates a proxy for a host that has completed the handshake. {@code timeout} applies to each input. */
    RemoteMachine(HostProcess process, Duration timeout) {
        this.process = process;
        this.link = process.link();
        this.timeout = timeout;
        this.stateTimeout = process.stateTimeout(timeout);
        process.timeout(timeout);
    }

    @Override
    public void limitOutput(OutputLimit next) {
        if (!process.acceptsOutputLimit || next.equals(limit)) {
            return;
        }
        requireNothingInFlight();
        request.begin(MessageType.OUTPUT_LIMIT)
                .putInt(next.groupBytes())
                .putInt(next.declaredBytes())
                .putByte((next.isLogged() ? MessageType.LOGGED_FLAG : 0)
                        | (next.isLifted() ? MessageType.LIFTED_FLAG : 0));
        exchange(() -> link.send(request));
        limit = next;
    }

    /** Passes on the limit of a call that was not announced. */
    private void limitOutputAs(Outputs outputs) {
        if (outputs instanceof Output own) {
            limitOutput(own.limit());
        }
    }

    @Override
    public void announce(
            long index,
            long sequence,
            long timestampNanos,
            long clientId,
            String caller,
            byte[] bytes,
            int offset,
            int length,
            boolean isReplay) {
        int flags = flags(isReplay) | (process.accepts(caller) ? MessageType.CALLER_FLAG : 0);
        exchange(() -> {
            if (inFlight == 0 && unsent.isEmpty()) {
                nextSequence = sequence;
            }
            if (unsent.isEmpty()) {
                put(MessageType.EXECUTE, index, sequence, timestampNanos, clientId, flags);
                putCaller(caller).put(bytes, offset, length);
                if (trySend(length)) {
                    return;
                }
            }
            unsent.add(new Announced(index, sequence, timestampNanos, clientId, caller, bytes, offset, length, flags));
        });
    }

    private Message put(MessageType type, long index, long sequence, long timestampNanos, long id, int flags) {
        return request.begin(type)
                .putLong(index)
                .putLong(sequence)
                .putLong(timestampNanos)
                .putLong(id)
                .putByte(flags);
    }

    private Message putCaller(String caller) {
        return process.accepts(caller) ? request.putPrefixedText(caller) : request;
    }

    private int flags(boolean isReplay) {
        return isReplay && process.acceptsReplayFlag() ? MessageType.REPLAY_FLAG : 0;
    }

    /** Sends the request, or returns false if it must wait for earlier responses. */
    private boolean trySend(int inputBytes) throws IOException {
        if (inputBytes < link.pipelinedBytesMax() / 2) {
            if (!link.trySend(request)) {
                return false;
            }
        } else if (inFlight == 0) {
            link.send(request);
        } else {
            return false;
        }
        inFlight++;
        return true;
    }

    private void sendMore() throws IOException {
        for (Announced next = unsent.peek(); next != null; next = unsent.peek()) {
            put(MessageType.EXECUTE, next.index, next.sequence, next.timestampNanos, next.clientId, next.flags);
            putCaller(next.caller).put(next.bytes, next.offset, next.length);
            if (!trySend(next.length)) {
                return;
            }
            unsent.remove();
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (inFlight == 0 && unsent.isEmpty()) {
            limitOutputAs(outputs);
            byte[] bytes = new byte[input.remaining()];
            input.duplicate().get(bytes);
            announce(
                    context.index(),
                    context.sequence(),
                    context.timestampNanos(),
                    context.clientId(),
                    context.caller(),
                    bytes,
                    0,
                    bytes.length,
                    context.isReplay());
        }
        if (context.sequence() != nextSequence) {
            throw new IllegalStateException("input does not match the announced one: sequence=" + context.sequence()
                    + ", announced=" + nextSequence);
        }
        exchange(() -> {
            if (!link.tryReceive(answer)) {
                sendMore();
                link.receive(answer);
            }
            inFlight--;
            sendMore();
        });
        nextSequence++;
        takeOutput(context, true, outputs);
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        limitOutputAs(outputs);
        int flags = flags(context.isReplay());
        put(MessageType.TIMER, context.index(), context.sequence(), context.timestampNanos(), timerId, flags);
        call(timeout);
        takeOutput(context, false, outputs);
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        if (inFlight > 0 || !unsent.isEmpty()) {
            throw process.lost(new IOException("it was sent an input that the group has failed since"));
        }
        byte[] bytes = new byte[input.remaining()];
        input.duplicate().get(bytes);
        int flags = flags(context.isReplay()) | MessageType.FAILED_FLAG;
        put(
                        MessageType.EXECUTE,
                        context.index(),
                        context.sequence(),
                        context.timestampNanos(),
                        context.clientId(),
                        flags)
                .put(bytes, 0, bytes.length);
        call(timeout);
        takeOutput(context, true, outputs);
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public void failTimer(InputContext context, long timerId, Outputs outputs) {
        int flags = flags(context.isReplay()) | MessageType.FAILED_FLAG;
        put(MessageType.TIMER, context.index(), context.sequence(), context.timestampNanos(), timerId, flags);
        call(timeout);
        takeOutput(context, false, outputs);
    }

    private void takeOutput(InputContext context, boolean isReplyDue, Outputs outputs) {
        require(MessageType.OUTPUT, 1 + Long.BYTES);
        byte flags = answer.body().get();
        boolean isFallback = (flags & MessageType.FALLBACK_FLAG) != 0;
        // Skips the digest, which is requested separately so that it can be timed.
        answer.body().position(answer.body().position() + Long.BYTES);
        if ((flags & MessageType.MEASURED_FLAG) != 0) {
            Measurement call = readMeasurement();
            if (recorder != null) {
                recorder.onInput(context, call.method(), call.code(), call.durationNanos());
            }
        }
        byte[] encoded = answer.readBytes();
        if (isFallback) {
            outputs.markFailed(causeIn(encoded));
        }
        OutputReader reader = new OutputReader(encoded);
        if (isReplyDue) {
            ByteBuffer reply = reader.reply();
            outputs.reply(encoded, reply.arrayOffset(), reply.remaining());
        }
        for (int i = 0; i < reader.eventCount(); i++) {
            reader.nextEvent((tag, body) -> emit(tag, body, outputs));
        }
        reader.timers(new Output.Timers() {
            @Override
            public void schedule(long timerId, long deadlineNanos) {
                outputs.scheduleTimer(timerId, deadlineNanos);
            }

            @Override
            public void cancel(long timerId) {
                outputs.cancelTimer(timerId);
            }
        });
        if (!isFallback && (flags & MessageType.SENT_CALLS_FLAG) != 0) {
            outputs.describeSentCalls(
                    Arrays.copyOfRange(encoded, reader.trailer().position(), encoded.length));
        }
    }

    /** Reads the text that follows a fallback. */
    private static RemoteFailureException causeIn(byte[] encoded) {
        OutputReader reader = new OutputReader(encoded);
        for (int i = 0; i < reader.eventCount(); i++) {
            reader.nextEvent((tag, body) -> {});
        }
        reader.timers(Output.Timers.IGNORED);
        return new RemoteFailureException(
                StandardCharsets.UTF_8.decode(reader.trailer()).toString().strip());
    }

    private static void emit(int tag, ByteBuffer body, Outputs outputs) {
        Audience audience = EventCodec.audience(tag, body);
        ByteBuffer payload = EventCodec.payload(tag, body);
        if (audience == null) {
            outputs.event(tag, payload.array(), payload.arrayOffset(), payload.remaining());
        } else {
            outputs.event(audience, EventCodec.type(tag), payload.array(), payload.arrayOffset(), payload.remaining());
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return query("", query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return ask(process.accepts(caller) ? MessageType.QUERY_AS : MessageType.QUERY, caller, query);
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public byte[] readTables(ByteBuffer read) {
        return ask(MessageType.TABLES, "", read);
    }

    private byte[] ask(MessageType type, String caller, ByteBuffer query) {
        byte[] bytes = new byte[query.remaining()];
        query.duplicate().get(bytes);
        request.begin(type);
        putCaller(caller).put(bytes, 0, bytes.length);
        call(timeout);
        if (answer.type() == MessageType.MEASURED_ANSWER) {
            Measurement call = readMeasurement();
            if (recorder != null) {
                recorder.onQuery(caller, call.method(), call.code(), call.durationNanos());
            }
        } else {
            require(MessageType.ANSWER, 0);
        }
        return answer.readBytes();
    }

    private Measurement readMeasurement() {
        try {
            return Measurement.read(answer);
        } catch (IOException e) {
            throw process.lost(e);
        }
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public <T> Optional<T> internalCapability(Class<T> type) {
        MeasuredService service = next -> recorder = next;
        return type == MeasuredService.class ? Optional.of(type.cast(service)) : Optional.empty();
    }

    @Override
    public void onHistoryLost(long idFloor) {
        if (process.acceptsHistoryLost) {
            request.begin(MessageType.HISTORY_LOST).putLong(idFloor);
            call(timeout);
            require(MessageType.DONE, 0);
        }
    }

    @Override
    public boolean hasBackgroundWork() {
        if (!process.offersBackgroundWork) {
            return false;
        }
        request.begin(MessageType.HAS_WORK);
        call(stateTimeout);
        require(MessageType.ANSWER, 1);
        return answer.body().get() != 0;
    }

    @Override
    public long digest() {
        request.begin(MessageType.DIGEST);
        call(stateTimeout);
        require(MessageType.DIGEST_IS, Long.BYTES);
        return answer.body().getLong();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        requireNothingInFlight();
        exchange(() -> link.send(request.begin(MessageType.SNAPSHOT)));
        ChunkInputStream chunks = new ChunkInputStream(link, answer);
        byte[] buffer = new byte[ChunkOutputStream.BYTES];
        int length = readChunk(chunks, buffer, stateTimeout);
        try {
            while (length >= 0) {
                out.write(buffer, 0, length);
                length = readChunk(chunks, buffer, process.isShadow() ? stateTimeout : timeout);
            }
        } catch (IOException e) {
            exchange(chunks::drain);
            throw e;
        }
        if (chunks.failure() != null) {
            throw new IOException("the state machine failed to write a snapshot: " + chunks.failure());
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        restore(request.begin(MessageType.RESTORE), in);
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        restore(request.begin(MessageType.RESTORE).putInt(specificationVersion), in);
    }

    private void restore(Message begin, InputStream in) throws IOException {
        requireNothingInFlight();
        ChunkOutputStream chunks = new ChunkOutputStream(link);
        byte[] buffer = new byte[ChunkOutputStream.BYTES];
        exchange(() -> link.send(begin));
        for (int length = read(in, buffer); length >= 0; length = read(in, buffer)) {
            int read = length;
            exchange(stateTimeout, () -> chunks.write(buffer, 0, read));
        }
        request.begin(MessageType.END);
        call(stateTimeout);
        if (answer.type() == MessageType.FAILED) {
            throw new IOException(answer.readText());
        }
        require(MessageType.DONE, 0);
    }

    private int readChunk(ChunkInputStream chunks, byte[] buffer, Duration limit) {
        int[] length = new int[1];
        exchange(limit, () -> length[0] = chunks.read(buffer, 0, buffer.length));
        return length[0];
    }

    private int read(InputStream in, byte[] buffer) throws IOException {
        try {
            return in.read(buffer);
        } catch (IOException | RuntimeException e) {
            process.kill("cannot read the snapshot to restore"); // the host would wait forever for the rest
            throw e;
        }
    }

    @Override
    public void onActiveVersion(int version) {
        request.begin(MessageType.VERSION).putInt(version);
        call(timeout);
        require(MessageType.DONE, 0);
    }

    void reset() {
        request.begin(MessageType.RESET);
        call(stateTimeout);
        if (answer.type() == MessageType.FAILED) {
            throw process.lost(new IOException("cannot reset the state machine: " + answer.readText()));
        }
        require(MessageType.DONE, 0);
    }

    final void sendOneWay(MessageType type, long point) {
        requireNothingInFlight();
        exchange(() -> link.send(request.begin(type).putLong(point)));
    }

    private void call(Duration limit) {
        requireNothingInFlight();
        exchange(limit, () -> {
            link.send(request);
            link.receive(answer);
        });
    }

    private void requireNothingInFlight() {
        if (inFlight > 0 || !unsent.isEmpty()) {
            throw new IllegalStateException("an input was announced and not executed: sequence=" + nextSequence);
        }
    }

    private void require(MessageType type, int minBytes) {
        if (answer.type() == MessageType.FAILED) {
            throw new RemoteFailureException(answer.readText());
        }
        if (answer.type() != type || answer.body().remaining() < minBytes) {
            throw process.lost(new IOException("unexpected response: type=" + answer.type() + ", bytes="
                    + answer.body().remaining() + ", expected=" + type));
        }
    }

    private void exchange(Duration limit, Exchange exchange) {
        process.timeout(limit);
        try {
            exchange(exchange);
        } finally {
            process.timeout(timeout);
        }
    }

    private void exchange(Exchange exchange) {
        if (process.isUnmapped()) {
            throw process.lost(new EOFException());
        }
        try {
            exchange.run();
        } catch (IOException e) {
            throw process.lost(e);
        }
    }
}
