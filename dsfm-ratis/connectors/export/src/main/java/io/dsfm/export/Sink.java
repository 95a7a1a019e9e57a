package io.dsfm.export;

import io.dsfm.ratis.stream.StreamResult;
import java.util.List;

/**
 * A transactional destination for results. It stores one {@link Checkpoint}, atomically with whatever it makes of each
 * batch. Retries, the lease and the standby are the exporter's job.
 *
 * <p>A sink connects on demand. After any exception, the exporter calls {@link #disconnect} and reads the checkpoint
 * again, so a commit with an unknown outcome is safe. Every call must time out if the destination goes silent. Its
 * {@code toString} names the destination in logs, and must not contain a password.
 *
 * <p>Threading: the exporter's thread.
 */
public interface Sink {

    /**
     * Returns the last committed checkpoint, or {@link Checkpoint#NONE}. A standby calls this several times a second,
     * so it must neither disturb nor wait for the active exporter.
     */
    Checkpoint read() throws SinkException;

    /**
     * Becomes the only writer, and returns the last committed checkpoint, or {@link Checkpoint#NONE}. Once this returns,
     * no transaction of an earlier writer can commit, including one that is already open.
     */
    Checkpoint fence() throws SinkException;

    /**
     * Stores the results and the checkpoint in one transaction. Called only after {@link #fence}, with no
     * {@link #disconnect} in between.
     *
     * @param results the results after the previous checkpoint, in order, including those without events; empty if the
     *     exporter only renews or gives up its lease
     * @throws SinkException of kind {@link SinkException.Kind#FENCED} if another writer has called {@link #fence} since
     */
    void write(List<StreamResult> results, Checkpoint checkpoint) throws SinkException;

    /** Applies backpressure: while this is true, the exporter only renews its lease. */
    default boolean isFull() {
        return false;
    }

    /** Returns what log messages call the holder of the lease. */
    default String holderName() {
        return "exporter";
    }

    /** Closes all connections, and abandons an open transaction. The next call connects again. */
    void disconnect();
}
