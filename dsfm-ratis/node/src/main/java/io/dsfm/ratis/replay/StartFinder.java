package io.dsfm.ratis.replay;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.Versions;
import io.dsfm.ratis.node.snapshot.SnapshotFile;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.replay.ReplayException.Kind;
import io.dsfm.ratis.replay.stored.LogSurvey;
import io.dsfm.ratis.replay.stored.StoredData;
import io.dsfm.ratis.replay.stored.StoredLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a starting state for a replay, either a snapshot or the initial state, and restores the variants to it.
 *
 * <p>Threading: one thread.
 */
final class StartFinder {

    private final StoredData data;
    private final List<VariantRun> runs;
    private final ReplayRange range;
    private final ReplayListener listener;
    private final List<String> damaged = new ArrayList<>();

    StartFinder(StoredData data, List<VariantRun> runs, ReplayRange range, ReplayListener listener) {
        this.data = data;
        this.runs = runs;
        this.range = range;
        this.listener = listener;
    }

    /** Restores every variant and checks the log that follows. */
    ReplayStart start() throws IOException, DamagedDataException, ReplayException {
        for (@Nullable SnapshotName snapshot : startingPoints()) {
            if (snapshot == null ? startAtBeginning() : restore(snapshot)) {
                Replica first = runs.get(0).replica();
                long index = first.lastIndex();
                return new ReplayStart(snapshot, index, first.sequence(), first.resultDigest(), survey(index + 1));
            }
        }
        throw noStartingPoint();
    }

    private LogSurvey survey(long next) throws IOException, DamagedDataException {
        StoredLog log = data.log();
        return log.isEmpty() ? new LogSurvey(next - 1, 0, "") : log.survey(Math.max(next, log.firstIndex()));
    }

    /** Returns the possible starting points in order of preference. Null stands for the initial state. */
    private List<@Nullable SnapshotName> startingPoints() {
        List<@Nullable SnapshotName> startingPoints = new ArrayList<>(data.snapshots());
        startingPoints.removeIf(snapshot -> snapshot != null && !isFollowed(snapshot.index()));
        if (data.log().isEmpty() ? data.snapshots().isEmpty() : data.log().firstIndex() == StoredLog.BEGINNING) {
            startingPoints.add(null);
        }
        if (range.from() == ReplayRange.OLDEST) {
            Collections.reverse(startingPoints);
        }
        return startingPoints;
    }

    /** Whether the log reaches back far enough to continue after this entry. */
    private boolean isFollowed(long index) {
        return data.log().isEmpty() || data.log().firstIndex() <= index + 1;
    }

    private boolean startAtBeginning() throws IOException, DamagedDataException, ReplayException {
        int version = firstVersion();
        for (VariantRun run : runs) {
            run.restart(version);
        }
        return true;
    }

    /** Returns the version at the start of the log, or {@link Versions#ANY} if no entry records one. */
    private int firstVersion() throws IOException, DamagedDataException {
        int[] version = {Versions.ANY};
        if (!data.log().isEmpty()) {
            data.log().read(data.log().firstIndex(), Long.MAX_VALUE, batch -> {
                version[0] = batch.versionBefore();
                return version[0] == Versions.ANY;
            });
        }
        return version[0];
    }

    private boolean restore(SnapshotName snapshot) throws ReplayException {
        try {
            SnapshotFile.verify(snapshot.file());
        } catch (IOException e) {
            return skip(snapshot, e);
        }
        SnapshotFile.Identity identity = SnapshotFile.Identity.of(data.identity());
        for (VariantRun run : runs) {
            try {
                run.restore(snapshot, identity);
            } catch (NoSuchFileException e) {
                return skip(snapshot, e);
            }
            if (run.replica().sequence() > range.startSequenceMax()) {
                return false;
            }
        }
        return true;
    }

    private boolean skip(SnapshotName snapshot, IOException why) {
        damaged.add(snapshot.file() + " (" + why.getMessage() + ")");
        listener.onNote("skipping a damaged or deleted snapshot: " + snapshot.file() + " (" + why.getMessage() + ")");
        return false;
    }

    private ReplayException noStartingPoint() throws DamagedDataException {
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
            return new ReplayException(
                    Kind.NOT_FOUND,
                    "there is no snapshot, and the beginning of the log is missing: the log " + from + ", directory="
                            + data.directory());
        }
        SnapshotName oldest = data.snapshots().get(data.snapshots().size() - 1);
        return new ReplayException(
                Kind.NOT_FOUND,
                "the range starts before the retained data: every usable snapshot is after sequence "
                        + range.startSequenceMax() + "; the oldest snapshot is " + oldest.file() + ", and the log "
                        + from
                        + ". Older entries were compacted; use '--from first' to start at the oldest available state");
    }
}
