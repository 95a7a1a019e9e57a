package io.dsfm.ratis.application.version;

import io.dsfm.ratis.core.base.log.InputBatch;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A shadow's {@link VersionPair}, wherever it runs.
 *
 * <p>Threading: one thread, unless noted.
 *
 * <p>Failure: as for the pair. After any exception, only {@link #close} works.
 */
public interface Comparison extends AutoCloseable {

    /** The last entry and the last input that the earlier version has executed. */
    record Progress(long index, long sequence) {}

    @FunctionalInterface
    interface Listener {
        void onExecuted(Progress progress);
    }

    /** Creates the pair, in the initial state. Call it first. */
    void open() throws IOException;

    /** Replaces the earlier version's state with a snapshot of the group. */
    void restoreSnapshot(int writtenBy, InputStream in) throws IOException;

    /** Precedes the first entry after {@link #open} or a snapshot. Inputs through {@code comparedThrough} are only replayed. */
    Progress start(long comparedThrough) throws IOException;

    /**
     * Executes consecutive entries, and tells the listener about each.
     *
     * @throws IOException also if the earlier version's outputs do not match a checkpoint
     */
    void execute(List<InputBatch> entries, Listener listener) throws IOException;

    /** Returns the heap usage of the later version's process in percent, or 0 if it is unknown. */
    int heapPercent();

    /** Returns the pid of the later version's process, or 0 if it has none. For any thread. */
    long processId();

    /** Returns the CPU time of the processes that run the versions. For any thread. */
    long cpuMillis();

    /** Makes the current call and all later ones fail. For any thread. */
    void stop();

    @Override
    void close();
}
