package io.dsfm.ratis.application.host;

import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.wire.WireProtocol;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.MeasuredService;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileNotFoundException;
import java.io.IOError;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's requests against one state machine, inside the host process.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: an exception from the state machine is sent to the node, and the state machine is not called again until
 * it is reset. A failed query or snapshot write fails only that request.
 */
final class Host {

    /** The largest answer that a client accepts. */
    static final int ANSWER_BYTES_MAX = WireProtocol.NODE_FRAME_BYTES;

    /** In characters. Together with the largest output, it fits into a message. */
    private static final int STACK_TRACE_MAX = 16_384;
    /** Room for a refusal that names every incompatible change. */
    private static final int REASON_MAX = 65_536;
    /** Means that the snapshot was written by this version. */
    private static final int OWN_VERSION = 0;

    private static final int CAUSES_MAX = 64;

    final HostWatch watch = new HostWatch();

    private final Supplier<StateMachine> provider;
    private final int ownVersion;
    private final Link link;
    private final Output output;
    private final Context context = new Context();
    private final Message answer = new Message();
    private final HostRecorder recorder = new HostRecorder();
    private final boolean isMeasured;
    private StateMachine machine;
    private boolean isOpen = true;
    /** The exception that disabled the state machine. */
    private @Nullable String failure;

    /** Creates the state machine immediately, so that invalid settings fail the handshake. */
    Host(Supplier<StateMachine> provider, int ownVersion, Link link, int outputBytesMax, boolean isMeasured) {
        this.ownVersion = ownVersion;
        context.activeVersion = ownVersion;
        this.provider = provider;
        this.link = link;
        this.output = new Output(outputBytesMax, Output.Timers.IGNORED);
        this.isMeasured = isMeasured;
        this.machine = create();
    }

    private StateMachine create() {
        StateMachine created = provider.get();
        watch.watch(created);
        if (isMeasured) {
            MachineInternals.of(created)
                    .internalCapability(MeasuredService.class)
                    .ifPresent(service -> service.reportTo(recorder));
        }
        return created;
    }

    boolean isRevertible() {
        return machine instanceof Revertible;
    }

    void on(Message message) throws IOException {
        if (message.type() == MessageType.RESET) {
            reset();
            return;
        }
        if (message.type() == MessageType.OUTPUT_LIMIT) { // it outlasts a failure and a reset
            limitOutput(message.body());
            return;
        }
        if (failure != null) {
            refuse(message);
            return;
        }
        try {
            handle(message);
        } catch (IOException e) {
            throw e; // the link failed
        } catch (Throwable e) {
            e.printStackTrace(); // inherited from the node, so this appears in the node's log
            boolean isCall = message.type() == MessageType.EXECUTE || message.type() == MessageType.TIMER;
            RuntimeException overflow = isCall && OutputLimit.exceededIn(e) == 0 ? output.overflow() : null;
            failure = describe(e) + (overflow == null ? "" : "; after " + overflow.getMessage());
            refuse(message);
        }
    }

    /** The node takes an {@link IOError} for a fault of the disk, so one that wraps exhausted memory or stack is unwrapped. */
    private static String describe(Throwable thrown) {
        if (thrown instanceof IOError) {
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                if (cause instanceof VirtualMachineError) {
                    return cause.toString();
                }
            }
        }
        return thrown.toString();
    }

    /** Closes the state machine, unless it is closed already. */
    void close() {
        if (isOpen && machine instanceof AutoCloseable closeable) {
            isOpen = false;
            try {
                closeable.close();
            } catch (Throwable e) { // whatever the application throws
                e.printStackTrace(System.err);
            }
        }
    }

    private void reset() throws IOException {
        close();
        try {
            machine = create();
            isOpen = true;
        } catch (RuntimeException | Error e) {
            e.printStackTrace();
            failure = e.toString();
            fail(failure);
            return;
        }
        failure = null;
        context.activeVersion = ownVersion;
        link.send(answer.begin(MessageType.DONE));
    }

    /** Reports the failure. For a one-way message, the next request that has a response reports it. */
    private void refuse(Message message) throws IOException {
        boolean hasResponse = message.type() != MessageType.MARK
                && message.type() != MessageType.REVERT
                && message.type() != MessageType.FORGET;
        if (hasResponse) {
            fail(String.valueOf(failure));
        }
    }

    private void fail(String why) throws IOException {
        link.send(answer.begin(MessageType.FAILED).putText(shortened(why)));
    }

    static String shortened(String reason) {
        return reason.length() > REASON_MAX ? reason.substring(0, REASON_MAX) : reason;
    }

    private void handle(Message message) throws IOException {
        recorder.clear();
        switch (message.type()) {
            case EXECUTE, TIMER -> execute(message);
            case QUERY, TABLES -> query("", message);
            case QUERY_AS -> query(message.readPrefixedText(), message);
            case DIGEST -> link.send(answer.begin(MessageType.DIGEST_IS).putLong(machine.digest()));
            case HAS_WORK -> link.send(answer.begin(MessageType.ANSWER).putByte(machine.hasBackgroundWork() ? 1 : 0));
            case SNAPSHOT -> writeSnapshot();
            case RESTORE -> restoreSnapshot(message);
            case VERSION -> switchVersion(message.body().getInt());
            case HISTORY_LOST -> {
                machine.onHistoryLost(message.body().getLong());
                link.send(answer.begin(MessageType.DONE));
            }
            case MARK -> revertible().mark(message.body().getLong());
            case REVERT -> revertible().revertTo(message.body().getLong());
            case FORGET -> revertible().forgetBefore(message.body().getLong());
            default -> throw new IOException("unexpected message for a host process: " + message.type());
        }
    }

    private void limitOutput(ByteBuffer body) {
        int groupBytes = body.getInt();
        int declaredBytes = body.getInt();
        byte flags = body.get();
        output.limit(new OutputLimit(
                groupBytes,
                (flags & MessageType.LOGGED_FLAG) != 0,
                declaredBytes,
                (flags & MessageType.LIFTED_FLAG) != 0));
    }

    private void switchVersion(int version) throws IOException {
        context.activeVersion = version;
        machine.onActiveVersion(version);
        link.send(answer.begin(MessageType.DONE));
    }

    private Revertible revertible() {
        return (Revertible) machine;
    }

    private void execute(Message message) throws IOException {
        boolean isTimer = message.type() == MessageType.TIMER;
        context.index = message.body().getLong();
        context.sequence = message.body().getLong();
        context.timestampNanos = message.body().getLong();
        long id = message.body().getLong();
        byte flags = message.body().get();
        boolean isDigestDue = (flags & MessageType.DIGEST_FLAG) != 0;
        context.isReplay = (flags & MessageType.REPLAY_FLAG) != 0;
        context.caller = (flags & MessageType.CALLER_FLAG) == 0 ? "" : message.readPrefixedText();
        output.begin(!isTimer);
        context.clientId = isTimer ? InputContext.NO_CLIENT : id;
        boolean isFailed = (flags & MessageType.FAILED_FLAG) != 0;
        if (isTimer && isFailed) {
            MachineInternals.of(machine).failTimer(context, id, output);
        } else if (isTimer) {
            machine.onTimer(context, id, output);
        } else if (isFailed) {
            MachineInternals.of(machine)
                    .failInput(context, message.body().slice().asReadOnlyBuffer(), output);
        } else {
            machine.execute(context, message.body().slice().asReadOnlyBuffer(), output);
        }
        byte[] encoded = output.end();
        long digest = isDigestDue ? machine.digest() : 0;
        Throwable cause = output.failure();
        byte[] sentCalls = cause == null ? output.sentCalls() : Output.NO_CALLS;
        answer.begin(MessageType.OUTPUT)
                .putByte((isDigestDue ? MessageType.DIGEST_FLAG : 0)
                        | (cause == null ? 0 : MessageType.FALLBACK_FLAG)
                        | (sentCalls.length == 0 ? 0 : MessageType.SENT_CALLS_FLAG)
                        | (recorder.hasMeasurement() ? MessageType.MEASURED_FLAG : 0))
                .putLong(digest);
        recorder.appendTo(answer).put(encoded, 0, encoded.length).put(sentCalls, 0, sentCalls.length);
        link.send(cause == null ? answer : answer.putText(stackTrace(cause)));
    }

    static String stackTrace(Throwable cause) {
        StringWriter text = new StringWriter();
        cause.printStackTrace(new PrintWriter(text));
        return text.getBuffer().substring(0, Math.min(text.getBuffer().length(), STACK_TRACE_MAX));
    }

    private void query(String caller, Message message) throws IOException {
        byte[] found;
        watch.onQuery();
        try {
            ByteBuffer body = message.body().slice().asReadOnlyBuffer();
            found = message.type() == MessageType.TABLES
                    ? MachineInternals.of(machine).readTables(body)
                    : machine.query(caller, body);
        } catch (RuntimeException e) {
            fail(e.toString());
            return;
        } finally {
            watch.onAnswered();
        }
        if (found.length > ANSWER_BYTES_MAX) {
            fail("answer too long: bytes=" + found.length + ", accepted: up to " + ANSWER_BYTES_MAX);
            return;
        }
        answer.begin(recorder.hasMeasurement() ? MessageType.MEASURED_ANSWER : MessageType.ANSWER);
        link.send(recorder.appendTo(answer).put(found, 0, found.length));
    }

    private void writeSnapshot() throws IOException {
        BufferedOutputStream out = new BufferedOutputStream(new ChunkOutputStream(link), ChunkOutputStream.BYTES);
        try {
            machine.writeSnapshot(out);
            out.flush();
        } catch (IOException | RuntimeException e) { // if the link failed, sending the failure throws too
            fail(e.toString());
            return;
        }
        link.send(answer.begin(MessageType.END));
    }

    private void restoreSnapshot(Message message) throws IOException {
        int otherVersion = message.body().hasRemaining() ? message.body().getInt() : OWN_VERSION;
        ChunkInputStream chunks = new ChunkInputStream(link, message);
        String problem = null;
        try {
            BufferedInputStream in = new BufferedInputStream(chunks);
            if (otherVersion == OWN_VERSION) {
                machine.restoreSnapshot(in);
            } else {
                machine.restoreSnapshot(otherVersion, in);
            }
            if (in.read() >= 0) {
                problem = "the state machine did not read its whole snapshot";
            }
        } catch (IOException | RuntimeException e) {
            problem = (isIoError(e) ? RestoreFailure.IO_ERROR : "") + RestoreFailure.describe(e);
        } catch (Error e) { // a problem of this process; an invalid snapshot would fail on every node
            throw new IOException("cannot restore snapshot", e);
        }
        chunks.drain();
        failure = problem;
        if (problem == null) {
            link.send(answer.begin(MessageType.DONE));
        } else {
            fail(problem);
        }
    }

    /** Only text reaches the node, so it cannot look at the causes. */
    private static boolean isIoError(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause instanceof FileSystemException
                        || cause instanceof FileNotFoundException
                        || cause instanceof IOError);
    }

    private static final class Context implements InputContext {
        private long index;
        private long sequence;
        private long timestampNanos;
        private long clientId;
        private String caller = "";
        private boolean isReplay;
        private int activeVersion;

        @Override
        public boolean isReplay() {
            return isReplay;
        }

        @Override
        public int activeVersion() {
            return activeVersion;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public long timestampNanos() {
            return timestampNanos;
        }

        @Override
        public long clientId() {
            return clientId;
        }

        @Override
        public String caller() {
            return caller;
        }
    }
}
