package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.LogSurvey;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The starting state of a replay, and the log after it. The initial state has no snapshot, and index 0. */
public record ReplayStart(
        @Nullable SnapshotName snapshot,
        long index,
        long sequence,
        long digest,
        LogSurvey survey,
        long streamedSequence) {

    /**
     * Returns the last sequence that is known to be committed, because a snapshot or a stored result shows it. Later inputs
     * are in this node's log, but the directory does not show whether they were committed.
     */
    public long settledSequence() {
        return Math.max(sequence, streamedSequence);
    }

    /** Returns the snapshot and the surveyed log. {@code version} is that of the starting state. */
    History history(StoredData data, int version) {
        return History.of(data, snapshot, version, index + 1, survey);
    }

    /** Returns the application version of the state that {@link #find} chooses, or the data's if it is not known. */
    public static int version(StoredData data, ReplayRange range) throws IOException, DamagedDataException {
        int newest = data.identity().specificationVersion();
        for (SnapshotName snapshot : startingPoints(data, range)) {
            if (snapshot == null) {
                return data.log().firstVersion(newest);
            }
            try {
                if (data.header(snapshot).sequence() <= range.startSequenceMax()) {
                    return data.version(snapshot);
                }
            } catch (IOException e) {
                // The replay skips this snapshot too, and reports it.
            }
        }
        return newest;
    }

    /** Returns the starting points in the order in which they are tried. */
    private static List<@Nullable SnapshotName> startingPoints(StoredData data, ReplayRange range) {
        List<@Nullable SnapshotName> points = data.startingPoints();
        if (range.from() == ReplayRange.OLDEST) {
            Collections.reverse(points);
        }
        return points;
    }

    /** Restores every variant to a snapshot or the initial state, and checks the log that follows. */
    static ReplayStart find(StoredData data, List<VariantRun> runs, ReplayRange range, Consumer<String> notes)
            throws IOException, DamagedDataException {
        List<String> damaged = new ArrayList<>();
        for (SnapshotName snapshot : startingPoints(data, range)) {
            if (snapshot == null) {
                int version = data.log().firstVersion(data.identity().specificationVersion());
                runs.forEach(run -> run.restart(version));
            } else {
                try {
                    if (data.header(snapshot).sequence() > range.startSequenceMax()) {
                        continue;
                    }
                    for (VariantRun run : runs) {
                        run.restore(snapshot, SnapshotFile.Identity.of(data.identity()));
                    }
                } catch (IOException e) {
                    String found = snapshot.file() + " (" + e.getMessage() + ")";
                    damaged.add(found);
                    notes.accept("skipping a damaged or deleted snapshot: " + found);
                    continue;
                }
            }
            Replica first = runs.get(0).replica;
            LogSurvey survey = data.log().survey(first.lastIndex() + 1);
            return new ReplayStart(
                    snapshot,
                    first.lastIndex(),
                    first.sequence(),
                    first.resultDigest(),
                    survey,
                    data.streamedSequence());
        }
        if (!damaged.isEmpty()) {
            throw new DamagedDataException(
                    data.directory(),
                    "no intact snapshot that the log continues from; damaged: " + String.join(", ", damaged),
                    "nothing was changed. Replay the directory of another node of the group");
        }
        String from = data.log().isEmpty()
                ? "is empty"
                : "starts at index " + data.log().firstIndex();
        if (data.snapshots().isEmpty()) {
            throw new ReplayException(
                    Kind.NOT_FOUND,
                    "there is no snapshot, and the beginning of the log is missing: the log " + from + ", directory="
                            + data.directory());
        }
        SnapshotName oldest = data.snapshots().get(data.snapshots().size() - 1);
        throw new ReplayException(
                Kind.NOT_FOUND,
                "the range starts before the retained data: every usable snapshot is after sequence "
                        + range.startSequenceMax() + "; the oldest snapshot is " + oldest.file() + ", and the log "
                        + from
                        + ". Older entries were compacted; use '--from first' to start at the oldest available state");
    }
}
