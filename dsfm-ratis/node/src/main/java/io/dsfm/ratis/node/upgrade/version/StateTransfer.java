package io.dsfm.ratis.node.upgrade.version;

import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.thread.Daemons;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Streams a snapshot from one state machine into another, which may be of another version, without buffering all of it.
 *
 * <p>Threading: the caller must own both machines. A helper thread writes the snapshot, and has exited by the time
 * {@link #run} returns.
 */
public final class StateTransfer {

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
        StatePipe pipe = new StatePipe();
        Thread writer = Daemons.named("state-transfer").newThread(() -> write(from, pipe));
        writer.start();
        try {
            InputStream in = new BufferedInputStream(pipe.in(), StatePipe.CHUNK_BYTES);
            Builds.restore(build, to, version, target, in);
            if (in.read() >= 0) {
                throw new IOException("the state machine did not read the whole snapshot");
            }
        } catch (MachineLostException | IOException e) {
            requireComplete(pipe);
            throw e;
        } catch (RuntimeException | Error e) { // wrapped, to match what an out-of-process instance reports
            requireComplete(pipe);
            throw new IOException(e.toString(), e);
        } finally {
            pipe.close();
            join(writer);
        }
    }

    private static void requireComplete(StatePipe pipe) throws SourceException {
        Throwable failure = pipe.failure();
        if (failure != null) {
            throw new SourceException(failure);
        }
    }

    private static void write(StateMachine from, StatePipe pipe) {
        try {
            OutputStream out = new BufferedOutputStream(pipe.out(), StatePipe.CHUNK_BYTES);
            from.writeSnapshot(out);
            out.flush();
            pipe.end(null);
        } catch (Throwable e) {
            pipe.end(e);
        }
    }

    /** Joins uninterruptibly, so that two threads never use the source machine at the same time. */
    private static void join(Thread writer) {
        boolean isInterrupted = false;
        while (writer.isAlive()) {
            try {
                writer.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
