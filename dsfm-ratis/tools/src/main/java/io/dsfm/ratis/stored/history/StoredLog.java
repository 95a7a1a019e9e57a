package io.dsfm.ratis.stored.history;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.OpenSegments;
import io.dsfm.ratis.raft.segment.SegmentFile.SegmentEnd;
import io.dsfm.ratis.raft.segment.StoredEntry;
import io.dsfm.ratis.stored.backup.LoggedDecisions;
import java.io.Closeable;
import java.io.IOException;

/**
 * A node's Raft log, as far back as it is contiguous. All files are opened up front, so a running node cannot affect
 * the reader, except by truncating uncommitted entries.
 *
 * <p>Threading: one thread.
 */
public final class StoredLog implements Closeable {

    /** The first index of a log that was never purged. */
    public static final long BEGINNING = 0;

    private final OpenSegments segments;
    private final LoggedDecisions decisions;

    StoredLog(LoggedDecisions decisions, OpenSegments segments) {
        this.decisions = decisions;
        this.segments = segments;
    }

    @FunctionalInterface
    public interface BatchReader {
        /** Called with the inputs of each entry; returns false to stop reading. */
        boolean onBatch(InputBatch batch);
    }

    public boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns the first index. The log must not be empty. */
    public long firstIndex() {
        return segments.firstIndex();
    }

    /** Returns the version at the start of the log, or {@code otherwise} if no entry records one. */
    public int firstVersion(int otherwise) throws IOException, DamagedDataException {
        int[] version = {Versions.ANY};
        read(BEGINNING, Long.MAX_VALUE, batch -> {
            version[0] = batch.versionBefore();
            return version[0] == Versions.ANY;
        });
        return version[0] == Versions.ANY ? otherwise : version[0];
    }

    /** Reads the log from an index to its end, so that damage is found before anything is executed. */
    public LogSurvey survey(long fromIndex) throws IOException, DamagedDataException {
        long[] released = {0};
        SegmentEnd end = read(fromIndex, Long.MAX_VALUE, batch -> {
            for (Input input : batch.inputs()) {
                if (input instanceof Input.Checkpoint checkpoint) {
                    released[0] = Math.max(released[0], checkpoint.sequence());
                }
            }
            return true;
        });
        return new LogSurvey(Math.max(end.lastIndex(), fromIndex - 1), released[0], end.torn());
    }

    /** Passes the batches in an inclusive index range to the reader, in order. Ratis's own entries are skipped. */
    public SegmentEnd read(long fromIndex, long throughIndex, BatchReader reader)
            throws IOException, DamagedDataException {
        try {
            return segments.read(fromIndex, entry -> entry.index() <= throughIndex && deliver(entry, reader));
        } catch (DamagedSegmentException e) {
            throw StoredData.damaged(e.file(), e.found());
        }
    }

    private boolean deliver(StoredEntry entry, BatchReader reader) throws DamagedDataException {
        if (!entry.hasInputs()) {
            return true;
        }
        InputBatch batch;
        try {
            batch = entry.decode();
        } catch (IllegalArgumentException e) {
            throw StoredData.damaged(segments.lastRead(), String.valueOf(e.getMessage()));
        }
        return reader.onBatch(decisions.apply(batch));
    }

    @Override
    public void close() throws IOException {
        segments.close();
    }
}
