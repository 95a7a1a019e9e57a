package io.dsfm.ratis.application.version;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * Streams a snapshot from one state machine into another, which may be of another version, without buffering all of it.
 *
 * <p>Threading: the caller must own both machines. A helper thread writes the snapshot, and has finished by the time
 * {@link #run} returns.
 */
public final class StateTransfer {

    static final int CHUNK_BYTES = 1 << 16;

    private StateTransfer() {}

    /** The source failed to write its snapshot. The target is not at fault. */
    public static final class SourceException extends IOException {

        private static final long serialVersionUID = 1;

        SourceException(Throwable cause) {
            super("the state machine failed to write its snapshot: " + cause, cause);
        }
    }

    /**
     * Transfers the state.
     *
     * @param version the specification version of {@code from}
     * @param build the provider of {@code to}
     * @param target the specification version of {@code to}
     * @throws SourceException if {@code from} fails
     * @throws IOException if {@code to} throws any exception or error, after which it is unusable
     * @throws MachineLostException if the host process of {@code to} is lost
     */
    public static void run(StateMachine from, int version, StateMachineProvider build, StateMachine to, int target)
            throws IOException {
        Pipe pipe;
        try {
            pipe = Pipe.open();
        } catch (IOException e) {
            throw new SourceException(e);
        }
        CompletableFuture<@Nullable Throwable> written = new CompletableFuture<>();
        Throwable restoreFailure = null;
        Throwable earlySourceFailure;
        try (Pipe.SourceChannel source = pipe.source()) {
            Daemons.start("state-transfer", () -> write(from, pipe.sink(), written));
            try {
                InputStream in = new BufferedInputStream(Channels.newInputStream(source), CHUNK_BYTES);
                Builds.restore(build, to, version, target, in);
            } catch (Throwable e) { // whatever the application throws
                restoreFailure = e;
            }
            // An interrupt is not the target's fault.
            boolean wasInterrupted =
                    restoreFailure != null && Thread.currentThread().isInterrupted();
            // Read now, because closing the pipe makes the writer fail too.
            earlySourceFailure = wasInterrupted ? restoreFailure : written.getNow(null);
        }
        // Waits uninterruptibly, so that two threads never use the source machine at the same time.
        Throwable finalSourceFailure = written.join();
        Throwable sourceFailure = restoreFailure == null ? finalSourceFailure : earlySourceFailure;
        if (sourceFailure != null) {
            throw new SourceException(sourceFailure);
        } else if (restoreFailure instanceof MachineLostException lost) {
            throw lost;
        } else if (restoreFailure instanceof IOException refusal) {
            throw refusal;
        } else if (restoreFailure != null) { // wrapped, to match what an out-of-process instance reports
            throw new IOException(restoreFailure.toString(), restoreFailure);
        }
    }

    /** Reports its failure, or null, before it ends the stream, so that a truncated state is never taken for a whole one. */
    private static void write(
            StateMachine from, Pipe.SinkChannel sink, CompletableFuture<@Nullable Throwable> written) {
        try {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(sink), CHUNK_BYTES) {
                @Override
                public void close() {}
            };
            from.writeSnapshot(out);
            out.flush();
            written.complete(null);
        } catch (Throwable e) {
            written.complete(e);
        }
        CloseHelper.quietClose(sink);
    }
}
