package io.dsfm.ratis.replay;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.CheckpointMismatch;
import io.dsfm.ratis.core.ExecutionException;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.disk.KeyFile;
import io.dsfm.ratis.node.snapshot.SnapshotFile;
import io.dsfm.ratis.node.upgrade.version.ComparedVersions;
import io.dsfm.ratis.node.upgrade.version.Findings;
import io.dsfm.ratis.node.upgrade.version.MinimalCounterexample;
import io.dsfm.ratis.node.upgrade.version.VersionPair;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.replay.ReplayException.Kind;
import io.dsfm.ratis.replay.stored.StoredData;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replays a stored log on the version that wrote it and compares another version on every input, like an offline
 * shadow.
 *
 * <p>Threading: one thread; single use.
 */
public final class VersionReplay {

    private static final int SEARCHES_MAX = 8;
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);

    private final StoredData data;
    private final ComparedVersions versions;
    private final ReplayRange range;
    private final int outputBytesMax;
    private final ReplayListener listener;
    private final Findings findings;
    private final Map<String, List<String>> newKinds = new LinkedHashMap<>();
    private @Nullable ReplayException failure;

    /** The caller closes the data, which the earlier version wrote. The output limit is for one input. */
    public VersionReplay(
            StoredData data,
            ComparedVersions versions,
            ReplayRange range,
            int outputBytesMax,
            ReplayListener listener) {
        this.data = data;
        this.versions = versions;
        this.range = range;
        this.outputBytesMax = outputBytesMax;
        this.listener = listener;
        this.findings = new Findings(versions);
    }

    public Findings run() throws IOException, DamagedDataException, ReplayException {
        ReplayStart start;
        try (VariantRun first = new VariantRun(versions.earlier(), List.of(), outputBytesMax)) {
            start = new StartFinder(data, List.of(first), range, listener).start();
        }
        try (VersionPair pair = new VersionPair(
                versions,
                versions.earlier().create(),
                versions.later()::create,
                outputBytesMax,
                new KeyFile(),
                findings,
                newKinds::put,
                System::nanoTime)) {
            compare(pair, start);
        }
        newKinds.entrySet().stream()
                .limit(SEARCHES_MAX)
                .forEach(kind -> findings.onCounterexample(
                        kind.getKey(),
                        MinimalCounterexample.find(
                                versions, outputBytesMax, kind.getKey(), kind.getValue(), SEARCH_TIMEOUT)));
        return findings;
    }

    private void compare(VersionPair pair, ReplayStart start)
            throws IOException, DamagedDataException, ReplayException {
        SnapshotName snapshot = start.snapshot();
        if (snapshot != null) {
            SnapshotFile.read(
                    snapshot.file(), SnapshotFile.Identity.of(data.identity()), pair.replica()::restoreSnapshot);
        }
        pair.onRestored(Math.max(0, range.from() - 1));
        listener.onStart(start);
        if (!data.log().isEmpty() && start.sequence() < range.to()) {
            data.log().read(start.index() + 1, start.survey().lastIndex(), batch -> onBatch(pair, batch));
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Executes an entry; returns false to stop. */
    private boolean onBatch(VersionPair pair, InputBatch batch) {
        CheckpointMismatch mismatch;
        try {
            mismatch = pair.execute(batch, range.to());
        } catch (ExecutionException e) {
            failure = new ReplayException(
                    Kind.STATE_MACHINE, "variant " + versions.earlierName() + ": " + e.getMessage(), e);
            return false;
        } catch (VersionException e) {
            listener.onNote("the comparison ends at index " + batch.index() + ", where the group switched to version "
                    + e.version());
            return false;
        }
        if (mismatch != null) {
            failure = new ReplayException(
                    Kind.STATE_MACHINE,
                    "variant " + versions.earlierName()
                            + " does not reproduce the group's results up to sequence " + mismatch.sequence()
                            + "; use a variant that does as the baseline");
            return false;
        }
        listener.onProgress(batch.index(), pair.replica().sequence());
        return pair.replica().sequence() < range.to();
    }
}
