package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.jar.OlderBudgets;
import io.dsfm.ratis.application.version.CallTimer;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Findings;
import io.dsfm.ratis.application.version.MinimalCounterexample;
import io.dsfm.ratis.application.version.VersionPair;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.CheckpointMismatch;
import io.dsfm.ratis.core.ExecutionException;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.history.StoredLog.BatchReader;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.KeyFile;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replays a stored log on the version that wrote it and compares another version on every input, like an offline
 * shadow.
 */
public final class VersionReplay {

    private static final int SEARCHES_MAX = 8;
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);
    private static final String OTHER_BASELINE = "use a variant that does as the baseline";

    private VersionReplay() {}

    /** The caller closes the data, which the earlier version wrote. The output limit is for one input. */
    public static Findings run(
            StoredData data,
            ComparedVersions versions,
            ReplayRange range,
            int outputBytesMax,
            Consumer<String> messages)
            throws IOException, DamagedDataException {
        Findings findings = new Findings(versions);
        Map<String, List<String>> newKinds = new LinkedHashMap<>();
        ReplayStart start;
        try (VariantRun first = new VariantRun(versions.earlier(), List.of(), outputBytesMax)) {
            start = ReplayStart.find(data, List.of(first), range, note -> messages.accept("note: " + note));
            if (OlderBudgets.includes(versions.earlier())) {
                checkBaseline(data, first, start, range.to());
            }
        }
        try (CallTimer timer = new CallTimer();
                VersionPair pair = new VersionPair(
                        versions,
                        versions.earlier().create(),
                        () -> timer.watch(versions.later(), versions.later().create()),
                        outputBytesMax,
                        new KeyFile(),
                        findings,
                        newKinds::put,
                        System::nanoTime)) {
            timer.start(pair.replica()::sequence);
            if (start.snapshot() != null) {
                var identity = SnapshotFile.Identity.of(data.identity());
                SnapshotFile.read(start.snapshot().file(), identity, pair.replica()::restoreSnapshot);
            }
            pair.onRestored(Math.max(0, range.from() - 1));
            long lastIndex = start.survey().lastIndex();
            messages.accept("starts after sequence " + start.sequence() + ", runs to index " + lastIndex);
            BatchReader reader = batch -> pair.replica().sequence() < range.to()
                    && execute(pair, batch, range.to(), versions.earlierName(), messages);
            data.log().read(start.index() + 1, lastIndex, reader);
        }
        newKinds.entrySet().stream()
                .limit(SEARCHES_MAX)
                .forEach(kind -> findings.onCounterexample(
                        kind.getKey(),
                        MinimalCounterexample.find(
                                versions, outputBytesMax, kind.getKey(), kind.getValue(), SEARCH_TIMEOUT)));
        return findings;
    }

    /** Runs the earlier version alone, since the comparison would report its budget failures as the group's results. */
    private static void checkBaseline(StoredData data, VariantRun run, ReplayStart start, long to)
            throws IOException, DamagedDataException {
        LimitFailures limits = new LimitFailures();
        Replica replica = run.replica;
        BatchReader reader = batch -> {
            CheckpointMismatch mismatch = replica.execute(batch, to, outcome -> limits.onOutcome(outcome, replica));
            if (mismatch != null) {
                throw differs(
                        run.variant(),
                        mismatch,
                        limits.suspect(mismatch.sequence()).orElse(OTHER_BASELINE));
            }
            limits.onChecked(batch, replica.sequence() < to);
            return replica.sequence() < to;
        };
        try {
            if (start.sequence() < to) {
                data.log().read(start.index() + 1, start.survey().lastIndex(), reader);
            }
        } catch (ExecutionException e) {
            throw ReplayException.threw(run.variant(), e);
        } catch (VersionException e) {
            // The comparison ends at this entry too.
        }
        ReplayException.requireConfirmed(limits, "--to");
    }

    private static ReplayException differs(String name, CheckpointMismatch mismatch, String remedy) {
        return new ReplayException(
                Kind.STATE_MACHINE,
                "variant " + name + " does not reproduce the group's results up to sequence " + mismatch.sequence()
                        + "; " + remedy);
    }

    /** Returns false if the entry ends the comparison. */
    private static boolean execute(
            VersionPair pair, InputBatch batch, long to, String name, Consumer<String> messages) {
        try {
            CheckpointMismatch mismatch = pair.execute(batch, to);
            if (mismatch != null) {
                throw differs(name, mismatch, OTHER_BASELINE);
            }
            return true;
        } catch (ExecutionException e) {
            throw ReplayException.threw(name, e);
        } catch (VersionException e) {
            messages.accept("note: the comparison ends at index " + batch.index()
                    + ", where the group switched to version " + e.version());
            return false;
        }
    }
}
