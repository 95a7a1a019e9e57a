package io.dsfm.ratis.application.version;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.core.base.machine.WatchedInput;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file for a trial conversion. Unlike a {@link StateTransfer}, it lets the caller drop the source's state
 * before the target's is built.
 *
 * <p>Threading: one thread.
 */
public final class TrialFile implements AutoCloseable {

    private final Path directory;
    private final Watcher watcher;
    private @Nullable FileChannel file;
    private int writtenBy;
    private long elapsedNanos;

    /** Called for every chunk that is read or written. */
    @FunctionalInterface
    public interface Watcher {
        /** Throws to abort the operation. */
        void onChunk() throws IOException;
    }

    /** The file is created by {@link #write}, and disappears when it is closed or the process exits. */
    public TrialFile(Path directory, Watcher watcher) {
        this.directory = directory;
        this.watcher = watcher;
    }

    /** Returns a buffered stream that reports its progress. */
    public static InputStream watch(InputStream source, Watcher watcher) {
        return new BufferedInputStream(new WatchedInput(source, bytes -> watcher.onChunk()), StateTransfer.CHUNK_BYTES);
    }

    /** Writes the snapshot of a machine that runs {@code version}. */
    public void write(StateMachine machine, int version) throws IOException {
        file = FileChannel.open(Files.createTempFile(directory, "trial", ".tmp"), READ, WRITE, DELETE_ON_CLOSE);
        writtenBy = version;
        OutputStream watched = new FilterOutputStream(Channels.newOutputStream(file)) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                watcher.onChunk();
                out.write(bytes, offset, length);
            }
        };
        OutputStream buffered = new BufferedOutputStream(watched, StateTransfer.CHUNK_BYTES);
        long startNanos = System.nanoTime();
        machine.writeSnapshot(buffered);
        buffered.flush();
        elapsedNanos += System.nanoTime() - startNanos;
    }

    /** Loads the snapshot into a machine of {@code build} that runs {@code version}. */
    public void restore(StateMachineProvider build, StateMachine machine, int version) throws IOException {
        InputStream in =
                watch(Channels.newInputStream(Objects.requireNonNull(file).position(0)), watcher);
        long startNanos = System.nanoTime();
        Builds.restore(build, machine, writtenBy, version, in);
        elapsedNanos += System.nanoTime() - startNanos;
    }

    /**
     * Returns the time spent writing and restoring. A {@link StateTransfer} takes about as long on a busy machine, and
     * as little as half if it has a free core for each side.
     */
    public long elapsedNanos() {
        return elapsedNanos;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
