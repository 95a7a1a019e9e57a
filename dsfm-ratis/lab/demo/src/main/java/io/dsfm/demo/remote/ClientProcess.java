package io.dsfm.demo.remote;

import static io.dsfm.ratis.support.process.SupervisedProcess.SIGNAL_TIMEOUT;

import io.dsfm.demo.check.ResultCodec;
import io.dsfm.demo.load.OrderEntry;
import io.dsfm.demo.load.Outstanding;
import io.dsfm.demo.remote.Frame.Kind;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.support.process.SupervisedProcess;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client in a child process that can be killed and restarted.
 *
 * <p>A result that is in the pipe when the process dies counts as received: {@link #kill} drains the pipe before it
 * returns. A partly written result is discarded, and the next process recovers it from the group.
 *
 * <p>Threading: as {@link OrderEntry}. Each process has a reader thread that delivers its results; the threads never
 * overlap.
 */
public final class ClientProcess implements OrderEntry {

    /** The request number that stands for all requests. */
    static final long ALL = 0;

    private static final int HEAP_MEGABYTES = 128;
    private static final int KILLED_STATUS = 137;

    /**
     * The time allowed for JVM startup, on top of the client's deadlines for resuming its session and recovering
     * results.
     */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    /** Keeps the JVM's own messages off standard output, which carries the frames. */
    private static final List<String> QUIET =
            List.of("-XX:+DisplayVMOutputToStderr", "-Xlog:disable", "-Xlog:all=warning:stderr");

    private final List<String> command;
    private final Path log;
    private final Duration resumeTimeout;
    private final Receiver receiver;
    private @Nullable Incarnation incarnation;

    /**
     * Creates the client. {@link #resume} starts its process.
     *
     * @param log collects standard error across restarts
     */
    public ClientProcess(ClientOptions options, Path log, Receiver receiver) {
        this(
                command(TetheredClient.class, TetheredClient.arguments(options)),
                log,
                START_TIMEOUT.plus(options.deadline().multipliedBy(2)),
                receiver);
    }

    ClientProcess(List<String> command, Path log, Duration resumeTimeout, Receiver receiver) {
        this.command = List.copyOf(command);
        this.log = log;
        this.resumeTimeout = resumeTimeout;
        this.receiver = receiver;
    }

    static List<String> command(Class<?> program, List<String> arguments) {
        return NodeCommandLine.of(program, HEAP_MEGABYTES, QUIET, arguments);
    }

    @Override
    public long resume(Outstanding outstanding)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        if (incarnation != null) {
            throw new IllegalStateException("client process is already running: pid=" + pid());
        }
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(log.toAbsolutePath().getParent().toFile());
        incarnation = new Incarnation(SupervisedProcess.startPiped(builder, log));
        return incarnation.resume(outstanding);
    }

    @Override
    public void submit(long requestNumber, byte[] input) {
        Incarnation present = running();
        Throwable end = present.end;
        if (end != null) {
            receiver.onFailed(requestNumber, end);
        } else {
            present.out.publish(new Frame(Kind.SUBMIT, requestNumber, input));
        }
    }

    /**
     * Sends SIGKILL, and waits until the process is gone and all its output has been delivered.
     *
     * @throws IllegalStateException if the process had already exited
     */
    public void kill() throws InterruptedException, TimeoutException {
        running().kill();
        incarnation = null;
    }

    /** Describes the exit of the current process, if it exited without being killed. */
    public Optional<String> unexpectedExit() {
        Incarnation present = incarnation;
        Throwable end = present == null || present.killed ? null : present.end;
        return Optional.ofNullable(end).map(Throwable::getMessage);
    }

    public long pid() {
        return running().process.pid();
    }

    private Incarnation running() {
        if (incarnation == null) {
            throw new IllegalStateException("client process is not running: log=" + log);
        }
        return incarnation;
    }

    /** Kills the process. The group keeps the client's session. */
    @Override
    public void close() {
        if (incarnation != null) {
            try {
                incarnation.kill();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (TimeoutException | IllegalStateException e) {
                // SIGKILL was sent and stdin is closed. Callers detect an earlier exit through unexpectedExit().
            }
        }
    }

    /** One process and its pipes. */
    private final class Incarnation {

        final SupervisedProcess process;
        final FramePublisher out;
        final CompletableFuture<Long> resumed = new CompletableFuture<>();
        private final Thread reader;
        private volatile boolean killed;
        /** Why the output ended, or null while it is open. */
        private volatile @Nullable Throwable end;

        Incarnation(SupervisedProcess process) {
            this.process = process;
            out = new FramePublisher(process.stdin(), "demo-client-out");
            reader = Daemons.named("demo-client-in").newThread(this::read);
            reader.start();
        }

        long resume(Outstanding outstanding) throws InterruptedException, ExecutionException, TimeoutException {
            byte[] count = ByteBuffer.allocate(Integer.BYTES)
                    .putInt(outstanding.inputs().size())
                    .array();
            out.publish(new Frame(Kind.RESUME, outstanding.nextSequence(), count));
            outstanding
                    .inputs()
                    .forEach(input -> out.publish(new Frame(Kind.SUBMIT, input.requestNumber(), input.bytes())));
            return resumed.get(resumeTimeout.toNanos(), TimeUnit.NANOSECONDS);
        }

        void kill() throws InterruptedException, TimeoutException {
            killed = true;
            process.kill();
            out.close();
            if (!process.awaitExit(SIGNAL_TIMEOUT)) {
                throw new TimeoutException("client process still running after SIGKILL: pid=" + process.pid());
            }
            reader.join(SIGNAL_TIMEOUT.toMillis());
            if (reader.isAlive()) {
                throw new TimeoutException("client output still open after SIGKILL: pid=" + process.pid());
            }
            if (process.exitStatus() != KILLED_STATUS) {
                throw new IllegalStateException("client process exited before it was killed: pid=" + process.pid()
                        + ", exitStatus=" + process.exitStatus() + ", log=" + log);
            }
        }

        private void read() {
            InputStream in = process.stdout();
            try {
                for (Frame frame = Frame.read(in); frame != null; frame = Frame.read(in)) {
                    onFrame(frame);
                }
                onEnd(null);
            } catch (IOException | RuntimeException | Error e) {
                process.kill(); // its output is no longer read
                onEnd(e);
            }
        }

        private void onFrame(Frame frame) {
            long number = frame.number();
            switch (frame.kind()) {
                case RESUMED -> resumed.complete(number);
                case RELEASED -> receiver.onReleased(number, ResultCodec.decode(frame.payload()));
                case SETTLED -> receiver.onSettled(number, ResultCodec.decode(frame.payload()));
                case FAILED -> fail(number, new String(frame.payload(), StandardCharsets.UTF_8));
                case RESUME, SUBMIT ->
                    throw new IllegalArgumentException("unexpected frame from client: kind=" + frame.kind());
            }
        }

        private void fail(long number, String why) {
            IllegalStateException failure = new IllegalStateException(why);
            if (number == ALL) {
                resumed.completeExceptionally(failure);
            } else {
                receiver.onFailed(number, failure);
            }
        }

        private void onEnd(@Nullable Throwable cause) {
            IllegalStateException ended = new IllegalStateException(
                    "client process exited: pid=" + process.pid() + ", log=" + log
                            + (cause == null ? "" : ", " + cause),
                    cause);
            end = ended; // set before the callback, so that later submissions fail immediately
            resumed.completeExceptionally(ended);
            if (!killed || cause != null) {
                receiver.onEnded(ended);
            }
        }
    }
}
